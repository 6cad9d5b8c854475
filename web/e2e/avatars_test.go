package e2e_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"
)

// TestAvatars gives a person and a room pictures. They show at once wherever the two are.
func TestAvatars(t *testing.T) {
	t.Parallel()
	ada, _, _, _, _ := cafe(t)
	path := filepath.Join(t.TempDir(), "ada.png")
	if err := os.WriteFile(path, picture(t, 600, 600), 0o600); err != nil {
		t.Fatal(err)
	}
	ada.Say("with a face")
	ada.Sees("with a face")
	const face = `[...document.querySelectorAll("[data-testid=message] .avatar")].at(-1).querySelector("img")`
	choose := chromedp.SetUploadFiles(chromedp.CSS(`dialog [data-testid=picture]`), []string{path})

	ada.Click("Settings")
	ada.Until("can choose a picture", `document.querySelector("dialog [data-testid=picture]")`)
	ada.Run(choose)
	ada.Until("see it at the message", face+`?.naturalWidth === 256`)
	ada.Click("Remove photo")
	ada.Until("see the initials again", `!`+face)
	ada.Run(chromedp.SetUploadFiles(chromedp.CSS(`dialog [data-testid=picture][accept*="image/webp"]`), []string{tempFile(t, "ada.webp", mediaSample(t, "animated.webp"))}))
	ada.Until("see an animated WebP too", face+`?.naturalWidth > 0`)
	ada.Run(escape)
	ada.Until("be back", `!document.querySelector("dialog")`)

	ada.Click("Room settings")
	ada.Until("can choose one for the room", `document.querySelector("dialog [data-testid=picture]")`)
	ada.Run(choose)
	ada.Until("see it in the list", `document.querySelector("[data-testid=room-link] img")?.naturalWidth === 256`)
}
