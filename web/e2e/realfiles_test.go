package e2e_test

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv/browsertest"
)

// filesDir has files to send: go test ./web/e2e -run RealFiles -v -files DIR -shots DIR
var filesDir = flag.String("files", "", "a directory of files that TestRealFiles sends from a phone and from a desktop")

// TestRealFiles sends files such as people have and a screenshot, and says what became of each.
func TestRealFiles(t *testing.T) {
	if *filesDir == "" || *shotsDir == "" {
		t.Skip("sends files only when -files says which, and -shots where to put pictures of the page")
	}
	paths, err := filepath.Glob(filepath.Join(*filesDir, "*"))
	if err == nil {
		err = os.MkdirAll(*shotsDir, 0o755)
	}
	if err != nil || len(paths) == 0 {
		t.Fatal(len(paths), err)
	}
	ada, _, _, _, _ := cafe(t)
	for _, width := range []int64{390, 1280} {
		ada.Size(width, 844, "light")
		ada.paste(int(width), 844)
		ada.choose(paths...)
		ada.Until("have uploaded all that may be", `(() => {
			const all = [...document.querySelectorAll("[data-testid=uploads] li")];
			return all.length > 0 && all.every((i) => ["done", "failed"].includes(i.dataset.state));
		})()`)
		ada.picture(filepath.Base(*filesDir) + "-composer-" + map[bool]string{true: "phone", false: "desktop"}[width < 700])
		t.Log(browsertest.Value[string](ada.Window, `document.querySelector("[data-testid=toasts]").innerText + " / " + document.querySelector("[data-testid=uploads]").innerText`))
		ada.Eval(`document.querySelectorAll("[data-testid=uploads] li[data-state=failed] > button").forEach((remove) => remove.click())`)
		ada.Say("real files")
		last := `[...document.querySelectorAll("[data-testid=message]")].at(-1)`
		ada.Until("have sent them", last+`.dataset.state === "sent" && [...`+last+`.querySelectorAll("a, video")].every((e) => (e.href ?? e.src).includes("/api/"))`)
		ada.Until("see the pictures", `[...`+last+`.querySelectorAll("img")].every((i) => i.complete && i.naturalWidth > 0)`)
		ada.picture(filepath.Base(*filesDir) + "-sent-" + map[bool]string{true: "phone", false: "desktop"}[width < 700])
		t.Log(browsertest.Value[string](ada.Window, `[...`+last+`.querySelectorAll("img, video, .file")].map((e) => (e.alt ?? e.ariaLabel ?? e.innerText) + " " + (e.naturalWidth ?? e.duration ?? "")).join("; ")`))
		if !browsertest.Value[bool](ada.Window, `Boolean(`+last+`.querySelector("video"))`) {
			continue
		}
		ada.Eval(`window.film = ` + last + `.querySelector("video"); film.currentTime = film.duration / 2`)
		ada.Until("seek in the video", `!film.seeking && film.readyState >= 2 && Math.abs(film.currentTime - film.duration / 2) < 0.1`)
	}
}
