//go:build ignore

// This program writes the names of emoji in the page's other languages, from Unicode's CLDR. That package is
// too large to install for every build. A line has an emoji, its name and its keywords, with bars between them.
//
//	npm pack cldr-annotations-full@48.2.0 && tar xf cldr-*.tgz && go run generate.go package ar de es fr
package main

import (
	"encoding/json"
	"log"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

func main() {
	known, err := os.ReadFile("../../../../../internal/text/shortcodes/emoji.txt")
	check(err)
	table := strings.ReplaceAll(string(known), "\ufe0f", "") // as CLDR writes them
	for _, language := range os.Args[2:] {
		text, err := os.ReadFile(filepath.Join(os.Args[1], "annotations", language, "annotations.json"))
		check(err)
		var file struct {
			Annotations struct {
				Annotations map[string]struct{ Default, TTS []string }
			}
		}
		check(json.Unmarshal(text, &file))
		all := file.Annotations.Annotations
		var out strings.Builder
		for _, emoji := range slices.Sorted(maps.Keys(all)) {
			if a := all[emoji]; len(a.TTS) > 0 && strings.Contains(table, "\n"+emoji+"\t") {
				keywords := slices.DeleteFunc(a.Default, func(word string) bool { return strings.Contains(" "+a.TTS[0], " "+word) })
				out.WriteString(strings.Join(append([]string{emoji, a.TTS[0]}, keywords...), "|") + "\n")
			}
		}
		check(os.WriteFile(language+".txt", []byte(out.String()), 0o644))
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
