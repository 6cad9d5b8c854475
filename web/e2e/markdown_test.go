package e2e_test

import (
	"os"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/browsertest"
)

// botMessages are a model's answer, a report of CI and an Arabic answer, with ´ for a backtick.
var botMessages = []string{`# Moving to PostgreSQL

Here is a **short plan**.

## Steps

1. **Dump** the data:

   ´´´sh
   sqlite3 app.db .dump > app.sql

   wc -l app.sql
   ´´´

2. **Load** it, and check:
   - row counts
   - sequences

---

### Trade-offs

| Option | Downtime | Notes |
|:--|:-:|:--|
| ´pgloader´ | none | Converts types by itself, but needs a second look at ´int | null´ columns |
| By hand | 10 min | • simple<br>• slow |

- [x] Take a backup
- [ ] Tell @ada`, `## Coverage: 87.4 % ✅
| Package | Statements | Branches | Functions | Lines | Change | Owner | Uncovered |
| --- | --: | --: | --: | --: | --: | --- | --- |
| [engine/realtime](https://example.org/) | 91.20 % | 84.00 % | 95.10 % | 1,204 | +0.4 % | platform | 17-21, 340 |
| storage | 8.00 % | 71.35 % | 88.00 % | 96 | -12.0 % | data | a \| b |`, `## خطة النشر
| الخطوة | المدة | الحالة |
|---|--:|---|
| البناء | 41 | تم بنجاح! |
| الاختبار | 120 | npm test (CI) |

- [x] نسخة احتياطية
- [ ] إبلاغ الفريق`}

// TestBotMarkdown shows what bots write, on a desktop and a phone. With -shots it takes screenshots.
func TestBotMarkdown(t *testing.T) {
	t.Parallel()
	testenv.Tool(t, axe)
	ada, _, _, bob, room := cafe(t)
	const outline = `document.querySelectorAll("main :is(h1, h2, h3, h4, h5, h6, [role=heading])").length` // not those of the members, which load later
	ada.Say("hello")
	ada.Sees("hello")
	headings := browsertest.Value[int](ada.Window, outline)
	for _, body := range botMessages {
		say(bob, room, strings.ReplaceAll(body, "´", "`"))
	}
	ada.Eval(`window.all = (selector) => [...document.querySelectorAll("[data-testid=body] " + selector)]; null`)
	ada.Until("see three tables", `all("table").length === 3`)
	for what, script := range map[string]string{
		"see code in an item":      `all("ol > li pre")[0].textContent === "sqlite3 app.db .dump > app.sql\n\nwc -l app.sql"`,
		"see a rule":               `all("hr")[0].offsetWidth > 100`,
		"see tasks":                `all("li").map((li) => getComputedStyle(li).listStyleType[1]).join("").endsWith("☑☐☑☐")`,
		"see a bar in a cell":      `all("td code")[1].textContent === "int | null"`,
		"see aligned columns":      `all("th").slice(0, 5).map((th) => getComputedStyle(th).textAlign).join() === "start,center,start,start,end"`,
		"see each table's writing": `all("table").map((e) => getComputedStyle(e).direction).join() === "ltr,ltr,rtl"`,
		"see each list's writing":  `all("ul").map((e) => getComputedStyle(e).direction).join() === "ltr,ltr,rtl"`,
		"see modest headings":      `all(".body-heading").map((e) => Math.round(parseFloat(getComputedStyle(e).fontSize))).join() === "19,17,15,17,17"`,
		"be mentioned in a task":   `all("li .mention").length === 1`,
	} {
		ada.Until(what, "%s", script)
	}
	ada.Until("keep the outline", outline+" === %d", headings)
	ada.accessible("Markdown of bots")

	ada.Size(390, 844, "light")
	ada.Until("scroll only the table", `(() => {
		const log = document.querySelector("[data-testid=log]"), wide = all(".body-table")[1];
		return log.scrollWidth <= log.clientWidth && wide.scrollWidth > wide.clientWidth && wide.getBoundingClientRect().right <= innerWidth;
	})()`)
	ada.Focus(`all(".body-table")[1]`)
	ada.Run(browsertest.Press("ArrowRight", 39))
	ada.Until("scroll it by keyboard", `document.activeElement.tabIndex === 0 && document.activeElement.scrollLeft > 0`)

	if *shotsDir != "" {
		if err := os.MkdirAll(*shotsDir, 0o755); err != nil {
			t.Fatal(err)
		}
		for _, dir := range []string{"ltr", "rtl"} {
			ada.Eval(`document.documentElement.dir = "` + dir + `"`)
			for scheme, width := range map[string]int64{"light": 1280, "dark": 390} {
				ada.Size(width, 1500, scheme)
				ada.picture("markdown-" + dir + "-" + scheme)
			}
		}
	}

	// Thousands of rows and columns, of which nearly all cells are missing.
	say(bob, room, strings.Repeat("|", 8000)+"\n|-|\n"+strings.Repeat("|\n", 4000)+"\nthe end")
	ada.ClickOn(`[...document.querySelectorAll(".fold")].find((f) => f.querySelectorAll("thead tr > *").length > 30)?.querySelector(".unfold")`)
	ada.Until("survive a sparse table", `all("p").at(-1).textContent === "the end" && document.body.offsetHeight > 0`)
}
