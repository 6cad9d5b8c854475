//go:build linux

package deploy

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv"
)

// fakeDocker runs klatch with the mounted directory, and prints the services that Compose would start.
const fakeDocker = `docker() {
	case "$*" in
	"run --rm --user $UID -v $PWD:/setup klatch "*) shift 7; "$BINARY" "${@/#\/setup/$PWD}" ;;
	"compose up -d --wait") "$COMPOSE" config --format json ;;
	*) exit 1 ;;
	esac
}
`

// TestComposeCalls follows docs/run/calls.md with each Compose file.
func TestComposeCalls(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/run/calls.md")
	check(t, err)
	commands := regexp.MustCompile("(?s)### Compose\n.*?```sh\n(.*?)```").FindSubmatch(page)[1]
	for _, setup := range []string{"single", "cluster"} {
		for name, s := range services(t, setup) {
			if name == "livekit" || s.Environment["KLATCH_LIVEKIT_URL"] != "" {
				t.Errorf("%s/%s has calls before their setup", setup, name)
			}
		}
		cmd := exec.Command("bash", "-euc", fakeDocker+string(commands))
		cmd.Dir = t.TempDir()
		cmd.Env = []string{"HOME=" + cmd.Dir, "PATH=" + os.Getenv("PATH"), "BINARY=" + testenv.Klatch(t), "COMPOSE=" + deployTool(t, "docker-compose")}
		check(t, os.CopyFS(cmd.Dir, os.DirFS(filepath.Join(files, "compose", setup))))
		check(t, os.WriteFile(filepath.Join(cmd.Dir, ".env"), []byte("KLATCH_CLUSTER_KEY="+clusterKey), 0o600))
		var project struct{ Services map[string]service }
		check(t, json.Unmarshal(output(t, cmd), &project))

		livekit := project.Services["livekit"]
		if !livekit.ReadOnly || !slices.Contains(livekit.CapDrop, "ALL") || livekit.User != "65534:65534" || fmt.Sprint(livekit.Ports) != "[{7881 tcp} {7882 udp}]" {
			t.Errorf("%s: LiveKit has needless privileges, or other ports than those of media: %+v", setup, livekit)
		}
		if version, ok := strings.CutPrefix(livekit.Image, "livekit/livekit-server:v"); !ok || !strings.Contains(string(page), "\nversion="+version+"\n") {
			t.Errorf("%s: %s is not the tested version", setup, livekit.Image)
		}
		for name, s := range project.Services {
			want := fmt.Sprintf(`{"bind_addresses":["0.0.0.0"],"keys":{"klatch":%q}`, s.Environment["KLATCH_LIVEKIT_SECRET"])
			if s.Image == "klatch" && (s.Environment["KLATCH_LIVEKIT_URL"] != "http://livekit:7880" || !strings.HasPrefix(livekit.Environment["LIVEKIT_CONFIG"], want)) {
				t.Errorf("%s/%s has %v, and LiveKit %v", setup, name, s.Environment, livekit.Environment)
			}
		}
	}
}
