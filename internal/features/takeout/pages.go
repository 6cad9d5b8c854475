package takeout

import (
	_ "embed"
	"html/template"
	"sync"

	"github.com/klatch-chat/klatch/engine"
)

//go:embed pages.html
var pagesHTML string

var templates = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("").Funcs(template.FuncMap{
		"time": func(t engine.Time) string { return t.Std().UTC().Format("2006-01-02 15:04:05 UTC") },
	}).Parse(pagesHTML))
})
