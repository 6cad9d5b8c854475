package linkpreview

import "github.com/klatch-chat/klatch/engine"

// Of returns the preview of a message. It checks no rights.
func Of(e *engine.Engine, room, message engine.ID) (LinkPreviewResult, error) {
	if s, err := settingsOf(e); err != nil || !s.active() {
		return LinkPreviewResult{Off: true}, err
	}
	p, err := load(e.Store(), engine.RecordOwner{Room: room, Message: message})
	return LinkPreviewResult{Preview: p}, err
}
