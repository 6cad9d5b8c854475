package node

import (
	"io/fs"
	"regexp"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/web"
)

// firstScript has the hash that covers all files of the web client.
var firstScript = regexp.MustCompile(`\bapp-([0-9a-f]{12})\.js`)

// servedAssets returns the web client, and has sessions told its build. A page that has this build need not
// look for an upgrade, which would cost each reconnect a second connection.
func servedAssets(e *engine.Engine) fs.FS {
	assets := web.Assets()
	page, _ := fs.ReadFile(assets, "index.html") // without it, pages keep looking
	if match := firstScript.FindSubmatch(page); match != nil {
		engine.Slot[engine.PageBuild](e).Store(new(engine.PageBuild(match[1])))
	}
	return assets
}
