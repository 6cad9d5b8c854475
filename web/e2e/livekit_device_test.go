package e2e_test

import (
	"encoding/binary"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/browsertest"
)

// callDevice is a computer for calls. Its browser is a process of its own, and resolves no names.
type callDevice struct {
	Tone   int      // of the microphone, in Hz
	Prefix []string // a command that runs the browser, such as nsenter with its flags
	Script string   // runs in each document, before the page's scripts
}

// Open shows an address in Chromium. Its camera and screen have five frames a second.
func (d callDevice) Open(t testing.TB, name, url string, options ...chromedp.ExecAllocatorOption) *browsertest.Window {
	t.Helper()
	options = append([]chromedp.ExecAllocatorOption{
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE 198.51.100.*"), // the network of twohosts
		chromedp.Flag("use-fake-device-for-media-stream", "fps=5"),
		chromedp.Flag("use-file-for-fake-audio-capture", deviceFile(t, "tone.wav", wave(d.Tone))),
		chromedp.Flag("autoplay-policy", "no-user-gesture-required"), // ClickOn is no gesture
	}, options...)
	launch := d.launch(t)
	launch.ChromiumOptions = options
	w := launch.OpenInProfile(t, name, "about:blank")
	w.Run(browsertest.OnNewDocument(d.Script), chromedp.Navigate(url))
	return w
}

const firefoxDevice = `
user_pref("media.navigator.audio.fake_frequency", %d);
user_pref("media.cubeb.sandbox", false);
user_pref("network.dns.disabled", true);
user_pref("network.dns.native_https_query", false);`

// OpenFirefox shows an address in Firefox.
func (d callDevice) OpenFirefox(t testing.TB, url string) *browsertest.Firefox {
	t.Helper()
	d.Prefix = append([]string{"env", "PULSE_SERVER=" + startSpeaker(t)}, d.Prefix...)
	launch := d.launch(t)
	launch.FirefoxPreferences = fmt.Sprintf(firefoxDevice, d.Tone)
	launch.FirefoxScript = d.Script
	return launch.OpenFirefox(t, url)
}

// startSpeaker starts an audio server that discards its input. Without one, Firefox runs no AudioContext.
func startSpeaker(t testing.TB) (socket string) {
	t.Helper()
	dir := t.TempDir()
	socket = filepath.Join(dir, "audio")
	cmd := exec.Command(testenv.Tool(t, "pulseaudio"), "-n", "--exit-idle-time=-1", "--disable-shm",
		"--load=module-null-sink norewinds=1", "--load=module-native-protocol-unix auth-anonymous=1 socket="+socket)
	cmd.Env = []string{"HOME=" + dir, "XDG_RUNTIME_DIR=" + dir, "DBUS_SYSTEM_BUS_ADDRESS=disabled:"}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait() // says only that it was killed
	})
	for deadline := time.Now().Add(browsertest.Patience); ; time.Sleep(10 * time.Millisecond) {
		if _, err := os.Stat(socket); err == nil {
			return socket
		} else if time.Now().After(deadline) {
			t.Fatalf("pulseaudio does not listen: %v", err)
		}
	}
}

// launch runs a browser behind the device's prefix.
func (d callDevice) launch(t testing.TB) browsertest.Launch {
	return browsertest.Launch{Wrap: func(browser string) string {
		return deviceFile(t, "browser", fmt.Appendf(nil, "#!/bin/sh\nexec %s %q \"$@\"\n", strings.Join(d.Prefix, " "), browser))
	}}
}

func deviceFile(t testing.TB, name string, content []byte) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, content, 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}

// wave returns a WAV file with one second of a tone, which repeats without a click.
func wave(hz int) []byte {
	const rate, sampleBytes, pcm, channels = 48000, 2, 1, 1
	le := binary.LittleEndian
	b := le.AppendUint32([]byte("RIFF"), 36+rate*sampleBytes)
	b = le.AppendUint32(append(b, "WAVEfmt "...), 16)
	b = le.AppendUint16(le.AppendUint16(b, pcm), channels)
	b = le.AppendUint32(le.AppendUint32(b, rate), rate*sampleBytes)
	b = le.AppendUint16(le.AppendUint16(b, sampleBytes), 8*sampleBytes)
	b = le.AppendUint32(append(b, "data"...), rate*sampleBytes)
	for i := range rate {
		b = le.AppendUint16(b, uint16(int16(math.MaxInt16/2*math.Sin(2*math.Pi*float64(hz*i)/rate))))
	}
	return b
}
