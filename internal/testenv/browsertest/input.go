package browsertest

import (
	"context"
	"fmt"
	"unicode"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
)

// Enter presses Enter as a keyboard does: SendKeys would type a line break
// even where the page has kept the key for itself.
var Enter = Press("Enter", 13)

// NewLine presses Shift+Enter, which begins another line of a message.
var NewLine = press(input.DispatchKeyEventParams{Key: "Enter", Code: "Enter", WindowsVirtualKeyCode: 13, Modifiers: shift, Text: "\r"})

// Undo presses Ctrl+Z. Chromium leaves it to the system what the keys mean, so
// the command is given with them.
var Undo = press(input.DispatchKeyEventParams{Key: "z", Code: "KeyZ", WindowsVirtualKeyCode: 90, Modifiers: ctrl, Commands: []string{"undo"}})

// Copy, Paste and PastePlain press Ctrl+C, Ctrl+V and Ctrl+Shift+V. All windows share one clipboard.
var (
	Copy       = press(input.DispatchKeyEventParams{Key: "c", Code: "KeyC", WindowsVirtualKeyCode: 67, Modifiers: ctrl, Commands: []string{"copy"}})
	Paste      = press(input.DispatchKeyEventParams{Key: "v", Code: "KeyV", WindowsVirtualKeyCode: 86, Modifiers: ctrl, Commands: []string{"paste"}})
	PastePlain = press(input.DispatchKeyEventParams{Key: "V", Code: "KeyV", WindowsVirtualKeyCode: 86, Modifiers: ctrl | shift, Commands: []string{"pasteAndMatchStyle"}})
)

// Ctrl presses a letter together with Ctrl.
func Ctrl(letter rune) chromedp.Action[chromedp.Void] {
	upper := unicode.ToUpper(letter)
	return press(input.DispatchKeyEventParams{Key: string(letter), Code: "Key" + string(upper), WindowsVirtualKeyCode: int64(upper), Modifiers: ctrl})
}

const (
	ctrl  = 2
	shift = 8
)

// Press presses a key by its name and its code of old.
func Press(name string, code int64) chromedp.Action[chromedp.Void] {
	return press(input.DispatchKeyEventParams{Key: name, Code: name, WindowsVirtualKeyCode: code, NativeVirtualKeyCode: code})
}

func press(key input.DispatchKeyEventParams) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		down, up := key, key
		down.Type, up.Type = input.DispatchKeyEventTypeRawKeyDown, input.DispatchKeyEventTypeKeyUp
		if key.Text != "" {
			down.Type = input.DispatchKeyEventTypeKeyDown
		}
		up.Text, up.Commands = "", nil
		for _, event := range []input.DispatchKeyEventParams{down, up} {
			if _, err := cdp.Call(ctx, t, input.DispatchKeyEvent, event); err != nil {
				return err
			}
		}
		return nil
	})
}

// Click presses what has a role's label or text, as a person or a screen reader finds it.
func (w *Window) Click(label string) {
	w.T.Helper()
	w.ClickOn(labelled(label))
}

// ClickToLeave is Click for a control that loads another document. Chromium can drop a script's result when it
// navigates, and Click would then look for the control in the new document.
func (w *Window) ClickToLeave(label string) {
	w.T.Helper()
	w.Until("find "+label, "%s && (window.aboutToLeave = true)", labelled(label))
	w.Until("click "+label, "!window.aboutToLeave || (%s.click(), true)", labelled(label))
}

// ClickOn presses the element that a script finds, as soon as there is one.
func (w *Window) ClickOn(element string) {
	w.T.Helper()
	// A page can tell a script's click from a person's. The release of a key is real input that changes nothing.
	w.Until("find what to click", "%s", element)
	w.Run(Command(input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: input.DispatchKeyEventTypeKeyUp, Key: "Shift", Code: "ShiftLeft"}))
	w.with(element, "click")
}

// Focus goes to the element that a script finds, as soon as there is one.
func (w *Window) Focus(element string) {
	w.T.Helper()
	w.with(element, "focus")
}

func (w *Window) with(element, method string) {
	w.T.Helper()
	// In one step: between two the page may draw anew.
	w.Until("find what to "+method, "((e) => e && (e.%s(), true))(%s)", method, element)
}

// labelled is a script: what a person calls by a label.
func labelled(label string) string {
	return fmt.Sprintf(`[...(document.querySelector("dialog[open]") ?? document).querySelectorAll("button, a")].find((e) => e.checkVisibility() && (e.getAttribute("aria-label") ?? e.textContent).replace(/[\u2068\u2069]/g, "").trim() === %q)`, label)
}

// insert puts text into a field in one step, as pasting does. The page hears of
// it by the same event as of keys.
func insert(field chromedp.CSS, text string) []chromedp.Action[chromedp.Void] {
	return []chromedp.Action[chromedp.Void]{chromedp.Focus(field), Command(input.InsertText, input.InsertTextParams{Text: text})}
}

// Fill writes into a field of a form.
func (w *Window) Fill(name, value string) {
	w.T.Helper()
	w.Run(insert(chromedp.CSS(fmt.Sprintf(`input[name=%q]`, name)), value)...)
}

const composer = chromedp.CSS(`[data-testid=composer]`)

// Type writes into the composer key by key, without sending it.
func (w *Window) Type(text string) {
	w.T.Helper()
	w.Run(chromedp.SendKeys(composer, text))
}

// Say writes a message and sends it.
func (w *Window) Say(body string) {
	w.T.Helper()
	w.Run(append(insert(composer, body), Enter)...)
}

// SubmitRegistration fills in the form that makes an account.
func (w *Window) SubmitRegistration(username, display, password string) {
	w.T.Helper()
	w.Fill("username", username)
	w.Fill("display_name", display)
	w.Fill("password", password)
	w.Click("Create account")
}

// Register makes an account and waits for the chat. It skips the steps of the first administrator's setup.
func (w *Window) Register(username, display, password string) {
	w.T.Helper()
	w.SubmitRegistration(username, display, password)
	w.Until("be signed in", `document.querySelector("[data-testid=setup] [data-testid=skip]")?.click() || document.querySelector("[data-testid=my-name]")?.textContent === %q`, display)
}

// Count is a script: how many messages have exactly this text and this state.
func Count(body, state string) string {
	return fmt.Sprintf(`[...document.querySelectorAll("[data-testid=message][data-state=%s] [data-testid=body]")].filter((e) => e.textContent === %q).length`, state, body)
}

// Sees waits until the page shows a message as stored, once.
func (w *Window) Sees(body string) {
	w.T.Helper()
	w.Until("see "+body+" once", "%s === 1", Count(body, "sent"))
}
