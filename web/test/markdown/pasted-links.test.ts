// @vitest-environment happy-dom
import { expect, test, vi } from "vitest";
import { oneLine } from "../../src/markdown/markdown.ts";
import { pasteLinks, withLinks } from "../../src/markdown/pasted-links.ts";
import { cpuTime } from "../cpu-time.ts";
import { seeded } from "../random.ts";

vi.setConfig({ testTimeout: 0 }); // these tests wait for nothing, so a timeout would only measure the machine's load

const url = "https://example.org/plan";
const a = (label: string, href = url): string => `<a href="${href}">${label}</a>`;

test.each([
  [
    "Chromium",
    "Read the plan today",
    `<meta charset='utf-8'><span style="font-family: &quot;Segoe UI&quot;;">Read<span>\u00a0</span></span><a title="a > b" href="${url}?a=1&amp;b=2" style="color: rgb(0, 0, 238);">the plan</a><span> today</span>`,
    `Read [the plan](${url}?a=1&b=2) today`,
  ],
  ["Firefox, with the bullets of a list", "    * plan\n    * plan", `<html><body>\n<!--StartFragment--><ul>\n<li>plan</li>\n<li>${a("plan")}</li></ul><!--EndFragment-->`, `    * plan\n    * [plan](${url})`],
  [
    "Google Docs, with two styles in a link",
    "See the new plan.",
    `<b style="font-weight:normal;" id="docs-internal-guid-1"><p dir="ltr"><span>See </span>${a("<span>the </span>")}${a('<span style="font-weight:700">new plan</span>')}<span>.</span></p></b>`,
    `See [the new plan](${url}).`,
  ],
  ["a redirect of Google's", "plan", a("plan", `https://www.google.com/url?q=${encodeURIComponent(url)}&amp;sa=D`), `[plan](${url})`],
  [
    "Word",
    "•\tQ&A plan, Q&A plan\n",
    `<html xmlns:o="urn:schemas-microsoft-com:office:office"><head><!--[if gte mso 9]><xml><w:View>plan</w:View></xml><![endif]--><style><!-- a:link {color:blue} --></style></head><body lang=EN-US><p class=MsoListParagraph style='mso-list:l0 level1 lfo1'><![if !supportLists]><span>·<span>&nbsp;&nbsp; </span></span><![endif]><a name=_Hlk1>Q&amp;A plan</a>, <a\r\nhref="${url}">Q&amp;A\r\nplan</a><o:p></o:p></p></body></html>`,
    `•\tQ&A plan, [Q&A plan](${url})\n`,
  ],
  [
    "Slack, with an emoji",
    "done :tada: notes",
    `<div class="p-rich_text_section">done <img data-stringify-emoji=":tada:" alt=":tada:" src="x.png"> <a class="c-link" data-stringify-link="${url}" href="${url}">notes</a></div>`,
    `done :tada: [notes](${url})`,
  ],
  ["capitals by a style sheet", "THE PLAN", a("The plan"), `[THE PLAN](${url})`],
  ["a card", "Plan\nBy Ada", a("<h3>Plan</h3><p>By Ada</p>"), `[Plan](${url})\nBy Ada`],
  ["a footnote", "so[1]", `so${a("[1]")}`, `so[[1]](${url})`],
  ["a label that cannot be one", "a] b", a("a] b"), `a] b (${url})`],
  ["brackets in an address", "x y", `${a("x", `${url}_(b)`)} ${a("y", `${url})`)}`, `[x](${url}_(b)) [y](${url}%29)`],
  ["a shortened address", "https://example.org/p…", a("https://example.org/p…"), url],
  ["text that looks like markup", "<b>x</b> plan", `&lt;b&gt;x&lt;/b&gt; ${a("plan")}`, `<b>x</b> [plan](${url})`],
])("%s", (_, plain, html, want) => expect(withLinks(plain, html)).toBe(want));

test.each([
  ["a code editor", `  <a href="${url}">x</a>`, `<div style="white-space: pre;"><span>  &lt;a href="${url}"&gt;x&lt;/a&gt;</span></div>`],
  ["a block of code", "fmt.Println()", `<pre>${a("fmt")}.Println()</pre>`],
  ["an address as its own label", url, a(url)],
  ["an address that leads elsewhere", "https://bank.example", a("https://bank.example")],
  ["the address bar of Edge", url, a("Plan")],
  ["Outlook, which spells out addresses", `plan <${url}>`, a("plan")],
  ["other schemes", "x y z", `${a("x", "javascript:alert(1)")} ${a("y", "file:///etc")} ${a("z", "/relative")}`],
  ["a link in a comment or script", "x", `<!-- ${a("x")} --><script>'${a("x")}'</script>x`],
  ["an image as a link", "x", `${a("<img src=a.png>")}x`],
])("%s stays plain", (_, plain, html) => expect(withLinks(plain, html)).toBe(plain));

/** Pastes into a text whose selection is «so». */
const paste = (marked: string, plain: string, html = ""): string | undefined => pasteLinks(marked.replace(/[«»]/g, ""), marked.indexOf("«"), marked.indexOf("»") - 1, plain, html)?.by;

test("an address links the selected words", () => {
  expect(paste("see «the plan »now", `${url}\n`)).toBe(`[the plan](${url}) `);
  expect(paste("«$& more»", url)).toBe(`[$& more](${url})`);
});

test.each(["«»", "«https://old.example»", "https://old.example/«a»", "«a\nb»", "`«a»`", "```\n«a»", "[a](«b»)", "[«a»](https://b.example)"])("an address pasted into %j stays plain", (marked) => {
  expect(paste(marked, url)).toBeUndefined();
});

test("links are not pasted into code", () => {
  expect(paste("`a` «»", "plan\r\nb", a("plan"))).toBe(`[plan](${url})\nb`);
  expect(paste("```\nuse `«»", "plan", a("plan"))).toBeUndefined();
  expect(paste("```\na ` b\n«»", "plan", a("plan"))).toBeUndefined();
});

test("random documents keep their text, and each link is on its own words", () => {
  const random = seeded(38);
  for (let i = 0; i < 1000; i++) {
    let [plain, html, want] = ["", "", ""];
    for (let n = random.below(12); n > 0; n--) {
      const words = random.pick(["here", "here here", "a < b", "Ünï & co", "日本語", "🎉 x"]);
      const [gap, tag] = random.pick([[" ", " "], [" ", "&nbsp;"], ["\n", "<br>"], ["\n• ", "<li class='a>b'>"], ["\t", "<td>\n"]]);
      const escaped = words.replace("&", "&amp;").replace("<", "&lt;");
      const href = random.below(2) ? `${url}/${n}` : "";
      plain += words + gap;
      html += (href ? a(`<b>${escaped}</b>`, href) : escaped) + tag;
      want += (href ? `[${words}](${href})` : words) + gap;
    }
    expect(withLinks(plain, html), html).toBe(want);
    expect(oneLine(want)).toBe(oneLine(plain));
  }
});

test("broken HTML changes no text", () => {
  const random = seeded(39);
  for (let i = 0; i < 2000; i++) {
    const html = random.text(["<", ">", `<a href="${url}">`, "<a ", "</a>", '"', "='", "<!--", "-->", "<style>", "&", "&#0;", "one", "two", " "], 20);
    expect(oneLine(withLinks("one two one", html)), html).toBe("one two one");
  }
});

test.each(["<", "<a ", '<a b="', "<a b=' >", "<!--", "<style>", "&", "= ", a("x"), "<a"])("a megabyte of %j takes linear time", (unit) => {
  const html = `<a ${unit.repeat(2 ** 20 / unit.length)}`;
  expect(cpuTime(() => withLinks("x ".repeat(8000), html))).toBeLessThan(10_000); // quadratic time would be minutes
});
