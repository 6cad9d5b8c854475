package files

import "testing"

// TestWarningSurvivesRestart: a client that asks again after a lost response is still warned.
func TestWarningSurvivesRestart(t *testing.T) {
	dir := t.TempDir()
	file := save(t, open(t, dir, Options{Origin: 7}), ann, "RIFF\x20\x00\x00\x00AVI LIST....")
	u, err := open(t, dir, Options{Origin: 7}).Upload(ann, file.ID)
	if err != nil || !file.MetadataKept || !u.MetadataKept {
		t.Errorf("before the restart %v, after it %v, %v", file.MetadataKept, u.MetadataKept, err)
	}
}
