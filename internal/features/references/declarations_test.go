package references_test

import (
	"cmp"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// eachField calls fn for a type and for all types within it, with their paths as lifecycle.Refs has them.
func eachField(t reflect.Type, path string, fn func(path string, t reflect.Type)) {
	switch fn(path, t); t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		eachField(t.Elem(), path, fn)
	case reflect.Struct:
		for f := range t.Fields() {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			if f.Anonymous {
				eachField(f.Type, path, fn)
			} else if f.IsExported() {
				eachField(f.Type, strings.TrimPrefix(path+"."+cmp.Or(name, f.Name), "."), fn)
			}
		}
	}
}

func TestDeclarations(t *testing.T) {
	all := features.Records()
	for i, d := range all {
		paths := map[string]bool{}
		eachField(d.Value, "", func(path string, field reflect.Type) {
			if paths[path] = true; field == reflect.TypeFor[engine.ID]() && d.Refs[path] == 0 {
				t.Errorf("%s: add the ID %q to Refs", d.Name, path)
			}
			if field == reflect.TypeFor[engine.FileHash]() {
				t.Errorf("%s: the store would not keep the file in %q; see package lifecycle", d.Name, path)
			}
		})
		for _, path := range slices.AppendSeq(slices.Clone(d.Withheld), maps.Keys(d.Refs)) {
			if !paths[path] && d.Value != reflect.TypeFor[engine.AppData]() {
				t.Errorf("%s: its values have no field %q", d.Name, path)
			}
		}
		value, key := lifecycle.Type{Refs: d.Refs}, lifecycle.Type{Key: d.Key}
		first := lifecycle.Type{Key: d.Key[:min(1, len(d.Key))]}
		ofRoom := d.Owner&(lifecycle.Room|lifecycle.Message) != 0
		acted := []lifecycle.Kind{lifecycle.User, lifecycle.Room, lifecycle.Message, lifecycle.Author, lifecycle.Marker}
		for problem, has := range map[string]bool{
			"it has no owner":      d.Owner == 0,
			"it is declared twice": all.Find(d.Name) != &all[i].Type,
			"shared code cannot read a secret value: use the key, and Feature.PersonalData": d.Secret && (d.Personal || value.Refers(acted...)),
			"a secret value cannot move to a restored room: set NoCopy":                     d.Secret && lifecycle.Moves(&d.Type),
			"it is personal, so a user owns it or begins its key":                           d.Personal && d.Owner != lifecycle.User && !first.Refers(lifecycle.User, lifecycle.WeakUser, lifecycle.Author),
			"it refers to a message, but not to its room":                                   !ofRoom && d.Refers(lifecycle.Message, lifecycle.Marker) && !d.Refers(lifecycle.Room),
			"a copy needs the room or a message in the key":                                 !ofRoom && !d.NoCopy && d.Refers(lifecycle.Room) && !key.Refers(lifecycle.Room, lifecycle.Message),
			"a scan cannot tell its users from its rooms":                                   ofRoom && d.Owner&lifecycle.User != 0 && (d.Personal || d.Refers(acted...)),
			"an author begins the key, in a record of a room or a message":                  d.Refers(lifecycle.Author) && (!ofRoom || !first.Refers(lifecycle.Author)),
		} {
			if has {
				t.Errorf("%s: %s", d.Name, problem)
			}
		}
	}
}

// sources returns the Go files of some top-level folders, without tests.
func sources(t *testing.T, folders ...string) map[string]string {
	root, files := os.DirFS(filepath.Join("..", "..", "..")), map[string]string{}
	for _, folder := range folders {
		must(t, fs.WalkDir(root, folder, func(name string, _ fs.DirEntry, err error) error {
			if err == nil && strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
				var text []byte
				text, err = fs.ReadFile(root, name)
				files[name] = string(text)
			}
			return err
		}))
	}
	return files
}

func TestDeclarationsAreListed(t *testing.T) {
	literal := regexp.MustCompile(`(?:RecordType\[[][\w.{}]+\]| Type)\{(?: //.*)?\s*Name: (?:"([^"]+)"[,}])?|RecordSet\{Type: "([^"]+)"`)
	all, literals := features.Records(), 0
	for name, text := range sources(t, "engine", "internal/lifecycle", "internal/feature", "internal/features", "internal/node", "cli") {
		if strings.HasPrefix(name, "internal/features/references/") {
			continue
		}
		for _, m := range literal.FindAllStringSubmatch(text, -1) {
			if literals++; m[1]+m[2] != "" && all.Find(m[1]+m[2]) == nil {
				t.Errorf("%s: add %s to its feature's Records", name, m[1]+m[2])
			}
		}
	}
	if literals != len(all) {
		t.Errorf("the source has %d types of record, and the features list %d: write and list each once", literals, len(all))
	}
}

func TestSharedCodeNamesNoRecordOfAFeature(t *testing.T) {
	// Holds are part of erasure, which the store does.
	ofHolds := []string{engine.RecordHold, engine.RecordPersonHold, engine.RecordHoldExtra, engine.RecordWasPrivate}
	for name, text := range sources(t, "engine", "internal/restore/roomcopy", "storage", "cluster") {
		for _, d := range features.Records()[len(engine.OwnRecords):] {
			if !slices.Contains(ofHolds, d.Name) && strings.Contains(text, strconv.Quote(d.Name)) {
				t.Errorf("%s names %s", name, d.Name)
			}
		}
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
