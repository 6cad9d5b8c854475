package browsertest

import (
	"testing"

	"github.com/chromedp/chromedp"
)

// customLaunch is an optional interface of the testing.TB of OpenInProfile and OpenFirefox. It is no parameter,
// because only klatch's own tests need it, and every exported name is permanent.
type customLaunch interface {
	// Launcher returns the test itself, and the program to run in place of a browser.
	Launcher(browser string) (testing.TB, string)
	ChromiumOptions() []chromedp.ExecAllocatorOption
	// FirefoxSetup returns more preferences, and a script that runs first in each document.
	FirefoxSetup() (preferences, script string)
}
