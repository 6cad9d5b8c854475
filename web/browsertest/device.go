package browsertest

import (
	"encoding/binary"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// Device is a computer for calls. Its browser is a process of its own, and resolves no names.
type Device struct {
	Tone   int      // of the microphone, in Hz
	Prefix []string // a command that runs the browser, such as nsenter with its flags
	Script string   // runs in each document, before the page's scripts
}

// Open shows an address in Chromium. Its camera and screen have five frames a second.
func (d Device) Open(t testing.TB, name, url string, options ...chromedp.ExecAllocatorOption) *Window {
	t.Helper()
	w := openInProfile(t, d.launcher(t, Need(t)), name, "about:blank", append([]chromedp.ExecAllocatorOption{
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE 198.51.100.*"), // the network of twohosts
		chromedp.Flag("use-fake-device-for-media-stream", "fps=5"),
		chromedp.Flag("use-file-for-fake-audio-capture", tempFile(t, "tone.wav", wave(d.Tone))),
		chromedp.Flag("autoplay-policy", "no-user-gesture-required"), // ClickOn is no gesture
	}, options...)...)
	w.Run(OnNewDocument(d.Script), chromedp.Navigate(url))
	return w
}

// launcher returns a script that runs a browser with the prefix.
func (d Device) launcher(t testing.TB, browser string) (path string) {
	t.Helper()
	return tempFile(t, "browser", fmt.Appendf(nil, "#!/bin/sh\nexec %s %q \"$@\"\n", strings.Join(d.Prefix, " "), browser))
}

func tempFile(t testing.TB, name string, content []byte) (path string) {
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
