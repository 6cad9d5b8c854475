package e2e_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestStreamedListKeepsItsShape(t *testing.T) {
	t.Parallel()
	const text = "- a much longer item, which makes the message wide\n- مرحبا\n- [x] done\n  - nested\n  - too\n- code:\n  ```\n  brew\n  ```\n- short\n\n" +
		"Then:\n\n1000. قهوة\n1001. Docker\n1002. شاي\n\nthe end"
	w, _, _, bob, room := cafe(t)
	id, write := startStream(bob, room)
	write("append", text)
	body := fmt.Sprintf(`document.querySelector('[data-id="%s"] .body')`, id)
	w.Until("show the stream", `%s.textContent.endsWith("the end")`, body)
	w.Eval(`void (window.boxOfText = (e) => { const r = new Range(); r.selectNodeContents(e); return r.getBoundingClientRect() })`)
	w.Until("have each text beside its mark", `[["ul", "left"], ["ol", "right"]].every(([list, side]) => {
		const edges = [...%s.querySelectorAll(":scope > " + list + " > li > p")].map((p) => boxOfText(p)[side]);
		return edges.length >= 3 && Math.max(...edges) - Math.min(...edges) < 1;
	})`, body)

	shape := `((body) => [...body.querySelectorAll("p, pre")].map((e) => {
		const box = e.getBoundingClientRect(), origin = body.getBoundingClientRect();
		return [box.x - origin.x, box.y - origin.y, box.width, box.height].map(Math.round);
	}).join())(` + body + `)`
	w.Eval(`document.fonts.ready.then(() => void (window.streamed = ` + shape + `))`)
	write("finish", text)
	w.Until("keep its shape", `!document.querySelector("[data-stream=open]") && %s === streamed`, shape)
}

// A line that is out of view counts for the width of its block, except on a phone, which wraps it.
func TestWidthOfStreamedCode(t *testing.T) {
	desktopAndPhone(t, func(t *testing.T, w *window, _, bob *caller, room string) {
		id, write := startStream(bob, room)
		short := strings.Repeat("int a;\n", 100)
		write("append", "```c\n"+short+strings.Repeat("int b; ", 40)+"\n"+short+"return")
		code := fmt.Sprintf(`document.querySelector('[data-id="%s"] pre')`, id)
		w.Until("colour the stream", code+`.querySelector(".hljs-type")`)
		w.Eval(code + `.scrollTop = 1e6`)
		w.Until("colour its end", code+`.querySelector(".hljs-keyword")`)
		w.Settle()
		w.Until("scroll sideways only on a desktop", `(%[1]s.scrollWidth > %[1]s.clientWidth) === %t`, code, !onPhone(t))
	})
}
