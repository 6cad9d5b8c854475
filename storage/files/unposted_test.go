package files

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

func TestUnpostedQuota(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const quota = 16 * minUpload
		ann, bob := engine.ID{1}, engine.ID{2}
		c := newChat(t, 0, 0)
		c.o.UnpostedQuota = quota
		c.restart()
		full := func(when string) {
			t.Helper()
			_, err := c.upload(ann, 1)
			if e := engine.AsError(err); err == nil || e.Code != engine.CodeTooLarge || !strings.Contains(e.Message, "not posted") {
				t.Fatalf("%s: %v", when, err)
			}
		}

		for range 3 {
			c.PostedUploads([]engine.Attachment{c.mustUpload(ann, quota)})
		}
		if _, err := c.upload(ann, quota+1); err == nil {
			t.Fatal("a file larger than the quota was stored")
		}
		c.mustUpload(ann, quota/2)
		c.restart()
		noError(t, c.Discard(ann, c.mustUpload(ann, quota/2).ID))
		c.forgetAccounts()
		full("after a restart and a cancelled upload")
		c.mustUpload(bob, quota)

		time.Sleep(uploadLife + time.Second)
		paused, err := c.abandon(ann, quota, quota-1)
		noError(t, err)
		full("with an incomplete upload")
		time.Sleep(holdTime)
		c.mustUpload(ann, minUpload)
		if _, err := c.Upload(ann, paused.ID); !errors.Is(err, engine.ErrNotFound) {
			t.Errorf("the paused upload: %v", err)
		}
		for range quota/minUpload - 1 {
			_, err := c.Create(ann, engine.NewUpload{Size: 1})
			noError(t, err)
		}
		full("with uploads that have no bytes")
	})
}
