package browsertest

import "github.com/chromedp/chromedp"

// Launch changes how a browser starts. The zero value changes nothing.
type Launch struct {
	// Wrap returns the program to run in place of a browser.
	Wrap func(browser string) string

	ChromiumOptions    []chromedp.ExecAllocatorOption
	FirefoxPreferences string
	FirefoxScript      string // runs first in each document
}

func (l Launch) program(browser string) string {
	if l.Wrap == nil {
		return browser
	}
	return l.Wrap(browser)
}
