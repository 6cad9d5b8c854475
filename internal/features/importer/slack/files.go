package slack

import (
	"cmp"
	"encoding/json/v2"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/text/markup"
)

var dayName = regexp.MustCompile(`^\d{4}-\d\d-\d\d`)

// findDays notes the lists of messages in a folder, and the files that tools add to an export:
// ID/name or ID-name, in __uploads, data, attachments or ROOM/attachments.
func (r *reader) findDays(w *workspace, dir string) error {
	entries, err := fs.ReadDir(r.fsys, dir)
	if err != nil {
		return err
	}
	base := path.Base(dir)
	hasUploads := base == "__uploads" || base == "data" || base == "attachments" // a channel may have such a name too
	f := &folder{name: dir}
	for _, e := range entries {
		switch name := path.Join(dir, e.Name()); {
		case isJSON(e) && (!hasUploads || dayName.MatchString(e.Name())):
			f.days = append(f.days, name)
		case e.IsDir() && e.Name() == "attachments":
			err = r.findUploads(name, name)
		case hasUploads:
			err = r.findUploads(dir, name)
		}
		if err != nil {
			return err
		}
	}
	if len(f.days) > 0 {
		w.folders = append(w.folders, f)
	}
	return r.ctx.Err()
}

// findUploads notes the files at or below start. Their ids follow dir in their paths.
func (r *reader) findUploads(dir, start string) error {
	return fs.WalkDir(r.fsys, start, func(name string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() && e.Name() != ".DS_Store" {
			id := name[len(dir)+1:]
			if end := strings.IndexAny(id, "/-_."); end > 0 {
				id = id[:end]
			}
			r.uploads[id] = cmp.Or(r.uploads[id], name)
		}
		return err
	})
}

type file struct {
	ID          string `json:"id"`
	Name        string `json:"name"`
	Title       string `json:"title"`
	Type        string `json:"mimetype"`
	Mode        string `json:"mode"`
	External    bool   `json:"is_external"`
	ExternalURL string `json:"external_url"`
	URL         string `json:"url_private"`
	DownloadURL string `json:"url_private_download"`
}

var (
	inLabel   = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", "\n", " ", "`", "'")
	inAddress = strings.NewReplacer("&", "&amp;", "<", "%3C", ">", "%3E", "\n", "%0A", "`", "%60", "|", "%7C")
)

// forwardedFiles returns the files of the messages that a message forwards.
func forwardedFiles(attachments []any) (files []file) {
	for _, attachment := range attachments {
		if a, _ := attachment.(map[string]any); a["is_share"] == true {
			list, _ := a["files"].([]any)
			for _, decoded := range list {
				var f file
				text, _ := json.Marshal(decoded, lenient, json.Deterministic(true))
				_ = json.Unmarshal(text, &f, lenient) // a malformed one counts as lost
				files = append(files, f)
			}
		}
	}
	return files
}

// addFile adds a file to a message, or a link if another service has it.
func (r *reader) addFile(m *record.Message, f file) {
	out := record.File{Name: cmp.Or(f.Name, f.Title, f.ID, "file"), Type: f.Type}
	external := f.External || f.Mode == "external"
	switch link, download := cmp.Or(f.ExternalURL, f.URL), cmp.Or(f.DownloadURL, f.URL); {
	case f.Mode == "tombstone":
		out.Lost = "was deleted"
	case external && isWebAddress(link):
		source := "<" + inAddress.Replace(link) + "|" + inLabel.Replace(cmp.Or(f.Title, f.Name)) + ">"
		m.Text = strings.TrimPrefix(m.Text+"\n\n"+markup.Slack(record.Plain(source), nil, nil, nil), "\n\n")
		return
	case r.uploads[f.ID] != "":
		out.Path = r.uploads[f.ID]
	case f.Mode == "hidden_by_limit":
		out.Lost = "is hidden by the limits of Slack's free plan"
	case !external && isWebAddress(download):
		out.URL = download
	default:
		out.Lost = "is neither included nor linked"
	}
	m.Files = append(m.Files, out)
}

func isWebAddress(text string) bool {
	return strings.HasPrefix(text, "https://") || strings.HasPrefix(text, "http://")
}
