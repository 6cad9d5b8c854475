package feature

import "github.com/klatch-chat/klatch/engine"

// EditCheck returns why a message's body or data must not change. It runs in the committer for every edit
// on this node, so it must be quick and must not write. state has all earlier writes.
type EditCheck = func(e *engine.Engine, state engine.Reader, before, after engine.Message) error

// DataCheck returns why a message of an author must not have some data, which is compact JSON. It runs for
// every post that has data, so it must be quick.
type DataCheck = func(e *engine.Engine, author engine.ID, data string) error

// CheckEdits makes an engine apply the CheckEdit, CheckData and Recorder of exactly these features.
func CheckEdits(e *engine.Engine, features ...Feature) {
	var checks []EditCheck
	var dataChecks []DataCheck
	var recorders []engine.MessageRecorder
	for _, f := range features {
		if f.Recorder != nil {
			recorders = append(recorders, f.Recorder)
		}
		if f.CheckData != nil {
			dataChecks = append(dataChecks, f.CheckData)
		}
		if f.CheckEdit != nil {
			checks = append(checks, f.CheckEdit)
		}
	}
	engine.Slot[[]EditCheck](e).Store(&checks)
	engine.Slot[[]DataCheck](e).Store(&dataChecks)
	engine.Slot[[]engine.MessageRecorder](e).Store(&recorders)
}
