package linkpreview

import "github.com/klatch-chat/klatch/internal/core"

// Of returns the preview of a message that the caller may read, and adds the versions that it depends on.
func Of(e *core.Engine, room, message core.ID, marks *core.Marks) (LinkPreviewResult, error) {
	marks.Add(e, enabled.Subject(e))
	if s, err := settingsOf(e); err != nil || !s.active() {
		return LinkPreviewResult{Off: true}, err
	}
	marks.Add(e, core.About(core.AboutRecords, room, core.ID{}))
	p, err := load(e.Store(), core.RecordOwner{Room: room, Message: message})
	return LinkPreviewResult{Preview: p}, err
}
