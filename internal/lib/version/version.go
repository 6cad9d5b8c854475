package version

import (
	"cmp"
	"fmt"
	"runtime"
	"runtime/debug"
)

// linked is set by the linker in `make build`. After `go install`, the build information
// has the module's version instead.
var linked string

const module = "github.com/klatch-chat/klatch"

// Info describes the version of the program.
type Info struct {
	Version  string `json:"version"`
	Revision string `json:"revision,omitempty"` // of the source, if known
	Modified bool   `json:"modified,omitempty"` // the source had uncommitted changes
	Go       string `json:"go"`
	OS       string `json:"os"`
	Arch     string `json:"arch"`
}

// Current returns the version of this program.
func Current() Info {
	info, _ := debug.ReadBuildInfo()
	return versionFrom(linked, info)
}

func versionFrom(linked string, info *debug.BuildInfo) Info {
	v := Info{Version: linked, Go: runtime.Version(), OS: runtime.GOOS, Arch: runtime.GOARCH}
	if info == nil {
		info = &debug.BuildInfo{}
	}
	for _, dep := range info.Deps {
		if dep.Path == module { // klatch is embedded: the rest describes the host program
			info = &debug.BuildInfo{Main: *dep}
		}
	}
	v.Version = cmp.Or(v.Version, info.Main.Version, "(devel)")
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			v.Revision = s.Value
		case "vcs.modified":
			v.Modified = s.Value == "true"
		}
	}
	return v
}

// String returns the line that klatch version prints.
func (v Info) String() string {
	return fmt.Sprintf("klatch %s (%s, %s/%s)", v.Version, v.Go, v.OS, v.Arch)
}
