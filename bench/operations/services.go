package operations

import (
	"bytes"
	"errors"
	"image"
	"image/color/palette"
	"image/gif"
	"image/png"
	"math/rand/v2"
	"net"
	"net/http"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv/fakelivekit"
)

const (
	loopback = "127.0.0.1"
	// fakeTimeout limits the wait for a node to call a service.
	fakeTimeout = 20 * time.Second
)

// services are the fakes that nodes call: a site that also receives webhooks and pushes, LiveKit and a mail server.
type services struct {
	site   string // its URL, and LiveKit's
	server http.Server
	mail   *mailbox
}

func startServices() (*services, error) {
	l, err := net.Listen("tcp", loopback+":0")
	if err != nil {
		return nil, err
	}
	mail, err := openMailbox()
	if err != nil {
		return nil, errors.Join(err, l.Close())
	}
	mux := http.NewServeMux()
	mux.Handle("/", &fakelivekit.Server{})
	mux.HandleFunc("/accept/", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusCreated) })
	mux.HandleFunc("/fail/", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) })
	mux.HandleFunc("/gif/", serveAnimation)
	s := &services{site: "http://" + l.Addr().String(), server: http.Server{Handler: mux}, mail: mail}
	go func() { _ = s.server.Serve(l) }() // until close
	return s, nil
}

// flags returns the settings with which a node uses the services.
func (s *services) flags(meetingURL string) []string {
	flags := []string{
		"--smtp", "smtp://" + s.mail.listener.Addr().String() + "?from=chat@example.org",
		"--public-url", s.site, // mails need one for their links
		"--outbound-allow", loopback, "--push-allow", loopback, "--link-previews-allow", loopback,
	}
	if meetingURL != "" {
		return append(flags, "--meeting-url", meetingURL)
	}
	return append(flags, "--livekit-url", s.site, "--livekit-secret", fakelivekit.Secret)
}

func (s *services) close() error { return errors.Join(s.server.Close(), s.mail.close()) }

func serveAnimation(w http.ResponseWriter, _ *http.Request) {
	_ = gif.EncodeAll(w, &gif.GIF{Image: []*image.Paletted{noise(1, 48), noise(2, 48)}, Delay: []int{50, 50}}) // or the node has gone
}

// pngImage returns a different file for each n, so that a node cannot reuse one that it has. It has more than the
// 64 KiB from which a node makes a preview.
func pngImage(n int) []byte {
	var b bytes.Buffer
	_ = png.Encode(&b, noise(n, 280)) // a buffer does not fail
	return b.Bytes()
}

// noise returns a square image that cannot be compressed.
func noise(n, side int) *image.Paletted {
	m := image.NewPaletted(image.Rect(0, 0, side, side), palette.Plan9)
	rng := rand.New(rand.NewPCG(uint64(n), 0))
	for i := range m.Pix {
		m.Pix[i] = byte(rng.Uint32())
	}
	return m
}
