// Command apilist keeps the public Go API explicit. Every exported name is a promise, so api.txt lists
// them all, with their fields, methods and types, and a test fails when the code differs from it.
//
//	apilist update         writes the facade in package engine, and then api.txt
//	apilist released DIR   prints what the module in DIR exports and api.txt lacks, and then fails
//
// The facade has the names that api.txt lists for package engine: to add one, add a line with that name.
//
// Rejected: apidiff. It calls a type changed that has become an alias, and does not look into it.
package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
)

const (
	module     = "github.com/klatch-chat/klatch"
	listFile   = "internal/tools/apilist/api.txt"
	facadeFile = "engine/facade.go"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "apilist:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	text, err := os.ReadFile(listFile)
	switch {
	case err != nil:
		return fmt.Errorf("%w: run this in the root of the repository", err)
	case slices.Equal(args, []string{"update"}):
		return update(lines(text))
	case len(args) == 2 && args[0] == "released":
		released, err := list(args[1])
		if lost := broken(released, lines(text)); len(lost) > 0 {
			return fmt.Errorf("these are removed or changed:\n%s", strings.Join(lost, "\n"))
		}
		return err
	}
	return errors.New("usage: apilist update | apilist released DIR")
}

func update(listed []string) error {
	source, err := facade(".", listed)
	if err != nil {
		return err
	}
	if err := os.WriteFile(facadeFile, source, 0o644); err != nil {
		return err
	}
	api, err := list(".")
	if err != nil {
		return err
	}
	return os.WriteFile(listFile, []byte(strings.Join(api, "\n")+"\n"), 0o644)
}

func lines(text []byte) []string { return strings.Split(strings.TrimSpace(string(text)), "\n") }

// broken returns the lines of an earlier API that the present one lacks. A type that has been renamed
// is the same if its former name is an alias.
func broken(earlier, present []string) []string {
	renamed := map[string]string{}
	for _, line := range present {
		if name, target, ok := strings.Cut(line, " alias "); ok {
			renamed[name] = target
		}
	}
	resolve := func(api []string) (resolved []string) {
		for _, line := range api {
			name, description, _ := strings.Cut(line, " ")
			resolved = append(resolved, name+" "+qualifiedName.ReplaceAllStringFunc(description, func(t string) string { return cmp.Or(renamed[t], t) }))
		}
		return resolved
	}
	return without(resolve(earlier), resolve(present))
}

// without returns the lines of a that b lacks.
func without(a, b []string) []string {
	b = slices.Sorted(slices.Values(b))
	return slices.DeleteFunc(slices.Clone(a), func(line string) bool {
		_, found := slices.BinarySearch(b, line)
		return found
	})
}
