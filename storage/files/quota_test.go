package files

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"image"
	"image/png"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// chat is a store with the messages that name its files.
type chat struct {
	*Store
	t       *testing.T
	dir     string
	o       Options
	posts   sync.Map // engine.Attachment to its author
	counter atomic.Int64
}

func newChat(t *testing.T, userQuota, quota int64) *chat {
	c := &chat{t: t, dir: t.TempDir()}
	c.o = Options{
		UserQuota: userQuota, Quota: quota,
		Used: func(user engine.ID) (n int64, _ error) {
			for file, author := range c.posts.Range {
				if author == user {
					n += file.(engine.Attachment).Size
				}
			}
			return n, nil
		},
		Named: func(fn func(engine.StoredFile) error) (err error) {
			for file := range c.posts.Range {
				err = errors.Join(err, fn(file.(engine.Attachment).Contents()[0]))
			}
			return err
		},
	}
	c.Store = open(t, c.dir, c.o)
	return c
}

func (c *chat) restart() {
	noError(c.t, c.Close())
	c.Store = open(c.t, c.dir, c.o)
}

// unique returns a content that no other upload has.
func (c *chat) unique(size int) *strings.Reader {
	number := fmt.Sprint(c.counter.Add(1))
	return strings.NewReader((strings.Repeat(" ", size) + number)[len(number):])
}

// upload sends a file without saying its size.
func (c *chat) upload(user engine.ID, size int) (engine.Attachment, error) {
	return c.Save(user, engine.NewUpload{Size: c.MaxUpload()}, c.unique(size))
}

func (c *chat) mustUpload(user engine.ID, size int) engine.Attachment {
	c.t.Helper()
	file, err := c.upload(user, size)
	noError(c.t, err)
	return file
}

func (c *chat) post(user engine.ID, file engine.Attachment) error {
	err := c.AdmitPost(user, []engine.Attachment{file})
	if err == nil {
		c.posts.Store(file, user)
		c.Posted(file.Contents())
	}
	return err
}

// abandon sends a part of an upload.
func (c *chat) abandon(user engine.ID, size, sent int) (engine.Upload, error) {
	u, err := c.Create(user, engine.NewUpload{Size: int64(size)})
	if err != nil {
		return u, err
	}
	return c.Append(user, u.ID, 0, c.unique(sent))
}

// onDisk returns the bytes of content and of incomplete uploads.
func (c *chat) onDisk() (n int64) {
	noError(c.t, filepath.Walk(c.dir, func(path string, info fs.FileInfo, err error) error {
		if err == nil && !info.IsDir() && !strings.HasSuffix(path, recordSuffix) {
			n += info.Size()
		}
		return ignoreMissing(err) // claims and their directory are removed in the background
	}))
	return n
}

func wantRefusal(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || engine.AsError(err).Code != engine.CodeTooLarge || !strings.Contains(err.Error(), text) {
		t.Fatalf("got %v, want a refusal with %q", err, text)
	}
}

// eachQuota runs a test with a quota of 1000 bytes for the user, and for the server.
func eachQuota(t *testing.T, test func(t *testing.T, c *chat)) {
	for name, q := range map[string][2]int64{"user": {1000, 0}, "server": {0, 1000}} {
		t.Run(name, func(t *testing.T) { synctest.Test(t, func(t *testing.T) { test(t, newChat(t, q[0], q[1])) }) })
	}
}

func TestDeletionMakesRoom(t *testing.T) {
	eachQuota(t, func(t *testing.T, c *chat) {
		first := c.mustUpload(ann, 700)
		noError(t, c.post(ann, first))
		noError(t, c.Discard(ann, c.mustUpload(ann, 300).ID)) // a posted upload counts once
		_, err := c.upload(ann, 301)
		wantRefusal(t, err, "storage quota")
		c.restart()
		_, err = c.Create(ann, engine.NewUpload{Size: 301})
		wantRefusal(t, err, "storage quota")
		c.posts.Delete(first)
		noError(t, c.post(ann, c.mustUpload(ann, 700)))
	})
}

// An upload that waits refuses others early. Once its hold has ended, the post enforces the quota.
func TestQuotaAtThePost(t *testing.T) {
	eachQuota(t, func(t *testing.T, c *chat) {
		first := c.mustUpload(ann, 700)
		_, err := c.Save(ann, engine.NewUpload{Size: 800, MinSize: 700}, brokenReader{})
		wantRefusal(t, err, "storage quota")
		pass(holdTime)
		second := c.mustUpload(ann, 700)
		wantRefusal(t, c.AdmitPost(ann, []engine.Attachment{first, second}), "storage quota")
		noError(t, c.post(ann, second))
		wantRefusal(t, c.post(ann, first), "storage quota")
	})
}

func TestAbandonedUploadsBlockNobody(t *testing.T) {
	eachQuota(t, func(t *testing.T, c *chat) {
		for _, sent := range []int{1, 1, 499, 499} {
			_, err := c.abandon(ann, 500, sent)
			noError(t, err)
		}
		noError(t, c.post(ann, c.mustUpload(ann, 1000)))
	})
}

// Stalled uploads give way, oldest first, and only as many as necessary.
func TestStalledUploadsAreRemoved(t *testing.T) {
	eachQuota(t, func(t *testing.T, c *chat) {
		var stalled []engine.ID
		for u, err := c.abandon(ann, 500, 499); err == nil && len(stalled) < 100; u, err = c.abandon(ann, 500, 499) {
			stalled = append(stalled, u.ID)
			pass(time.Second)
		}
		_, err := c.upload(ann, 400)
		wantRefusal(t, err, "try again later")
		pass(holdTime)
		c.mustUpload(ann, 400)
		for i, id := range stalled {
			if _, err := c.Upload(ann, id); (err != nil) != (i == 0) {
				t.Errorf("upload %d: %v", i, err)
			}
		}
	})
}

// Whatever one user does until they are refused, another can upload.
func TestOneUserBlocksNobody(t *testing.T) {
	const quota = 1 << 20
	for name, round := range map[string]func(c *chat, size int) error{
		"discard": func(c *chat, size int) error {
			file, err := c.upload(ann, size)
			if err == nil {
				err = c.Discard(ann, file.ID)
			}
			return err
		},
		"post and delete": func(c *chat, size int) error {
			file, err := c.upload(ann, size)
			if err == nil {
				err = c.post(ann, file)
			}
			c.posts.Delete(file)
			return err
		},
		"abandon": func(c *chat, size int) error {
			_, err := c.abandon(ann, size, size-1)
			return err
		},
	} {
		// With a user quota of half the server's, the other user loses nothing.
		for userQuota, left := range map[int64]int{0: quota / 6, quota / 2: quota / 2} {
			t.Run(fmt.Sprint(name, "/", userQuota), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					c := newChat(t, userQuota, quota)
					for size := int(cmp.Or(userQuota, quota)); size > 1; size /= 4 {
						var err error
						for i := 0; i < 10 && err == nil; i++ {
							err = round(c, size)
						}
						wantRefusal(t, err, "try again later")
					}
					noError(t, c.post(bob, c.mustUpload(bob, 10)))
					pass(20 * time.Hour)
					c.restart()
					noError(t, c.post(bob, c.mustUpload(bob, left-10)))
					if n := c.onDisk(); n > storedFactor*quota {
						t.Errorf("%d bytes are on the disk", n)
					}
				})
			})
		}
	}
}

// A request that sends nothing cannot keep a user's excess from being removed.
func TestOpenRequestsBlockNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChat(t, 0, 1000)
		first, err := c.abandon(ann, 1000, 999)
		noError(t, err)
		second, err := c.abandon(ann, 1000, 999)
		noError(t, err)
		_, err = c.upload(ann, 10)
		wantRefusal(t, err, "ten minutes")
		silent, end := io.Pipe()
		for _, u := range []engine.Upload{first, second} {
			go func() { _, _ = c.Append(ann, u.ID, 999, silent) }()
			synctest.Wait()
		}
		_, err = c.upload(bob, 800)
		noError(t, end.Close())
		synctest.Wait()
		noError(t, err)
	})
}

// Neither a refused upload nor a declared size removes a paused upload.
func TestRefusalRemovesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChat(t, 0, 1000)
		paused, err := c.abandon(bob, 200, 100)
		noError(t, err)
		begun, err := c.abandon(ann, 700, 1)
		noError(t, err)
		for range 2 {
			noError(t, c.Discard(ann, c.mustUpload(ann, 800).ID))
		}
		pass(holdTime)
		_, err = c.Create(ann, engine.NewUpload{Size: 700})
		wantRefusal(t, err, "about a day")
		_, err = c.upload(ann, 700)
		wantRefusal(t, err, "about a day")
		_, err = c.Append(ann, begun.ID, 1, c.unique(150)) // the chunk alone would fit in place of the paused upload
		wantRefusal(t, err, "about a day")
		_, err = c.Create(ann, engine.NewUpload{Size: 150})
		noError(t, err)
		_, err = c.Upload(bob, paused.ID)
		noError(t, err)

		c.mustUpload(ann, 150)
		if _, err := c.Upload(bob, paused.ID); !errors.Is(err, engine.ErrNotFound) {
			t.Errorf("the paused upload did not give way: %v", err)
		}
	})
}

func TestUniqueHasItsSize(t *testing.T) {
	for _, size := range []int{0, 1, 1 << 20} {
		if got := new(chat).unique(size).Len(); got != size {
			t.Errorf("%d bytes, want %d", got, size)
		}
	}
}

// tightDisk has room for a number of bytes beyond the reserve.
type tightDisk struct {
	vfs.FS
	room func() int64
}

func (d tightDisk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{AvailBytes: uint64(leastReserve + d.room())}, nil
}

// On a disk that was sized for the quota alone, deleted files do not take the room of messages.
func TestDiskOfTheQuotasSize(t *testing.T) {
	c := newChat(t, 0, 1000)
	c.o.Disk = tightDisk{room: func() int64 { return 1000 - c.onDisk() }}
	c.restart()
	noError(t, c.Discard(ann, c.mustUpload(ann, 700).ID))
	if _, err := c.upload(ann, 700); !errors.Is(err, engine.ErrUnavailable) || c.onDisk() != 700 {
		t.Errorf("got %v, with %d bytes on the disk", err, c.onDisk())
	}
}

// No way to upload and delete again fills the disk, and the next day there is room.
func TestLoopsAreBounded(t *testing.T) {
	for name, round := range map[string]func(c *chat) error{
		"post and delete": func(c *chat) error {
			file, err := c.upload(ann, 700)
			if err == nil {
				err = c.post(ann, file)
			}
			c.posts.Delete(file)
			return err
		},
		"discard": func(c *chat) error {
			file, err := c.upload(ann, 700)
			if err == nil {
				err = c.Discard(ann, file.ID)
			}
			return err
		},
		"abandon": func(c *chat) error {
			_, err := c.abandon(ann, 701, 700)
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			eachQuota(t, func(t *testing.T, c *chat) {
				var err error
				for range 8 {
					err = round(c)
					c.restart()
				}
				wantRefusal(t, err, "try again later")
				if n := c.onDisk(); n > volumeFactor*c.o.UserQuota+storedFactor*c.o.Quota {
					t.Errorf("%d bytes are on the disk", n)
				}
				if c.o.UserQuota > 0 {
					c.mustUpload(bob, 1000)
				}
				pass(27 * time.Hour)
				if left, _ := os.ReadDir(filepath.Join(c.dir, ledgerDir)); len(left) > 0 || c.onDisk() > 0 {
					t.Errorf("a day later, the ledger has %v and the disk %d bytes", left, c.onDisk())
				}
				noError(t, round(c))
			})
		})
	}
}

// Uploads that are all admitted before any sends a byte stay within the bounds too.
func TestConcurrentUploadsAreBounded(t *testing.T) {
	eachQuota(t, func(t *testing.T, c *chat) {
		var ids []engine.ID
		for range 30 {
			u, err := c.Create(ann, engine.NewUpload{Size: 700})
			noError(t, err)
			ids = append(ids, u.ID)
		}
		var all sync.WaitGroup
		for _, id := range ids {
			all.Go(func() { _, _ = c.Append(ann, id, 0, c.unique(700)) })
		}
		all.Wait()
		if n := c.onDisk(); n == 0 || n > volumeFactor*c.o.UserQuota+storedFactor*c.o.Quota {
			t.Errorf("%d bytes are on the disk", n)
		}
	})
}

// The daily volume includes the uploads that other nodes took.
func TestAdoptedUploadsCount(t *testing.T) {
	c := newChat(t, 1000, 0)
	for i := range byte(volumeFactor) {
		u := engine.Upload{Attachment: engine.Attachment{ID: engine.ID{i + 1}, Hash: engine.FileHash{i + 1}, Size: 1000}, Expires: engine.Time(time.Now().Add(time.Hour).UnixMilli()), Metadata: "a"}
		noError(t, c.Adopt(ann, u))
		if got, err := c.Upload(ann, u.ID); err != nil || got.Metadata != "a" {
			t.Errorf("adopted as %+v, %v", got, err)
		}
	}
	_, err := c.upload(ann, 10)
	wantRefusal(t, err, "within a day")
}

// Avatars are part of nobody's quota, but a user cannot store them without end.
func TestAvatarsAndQuotas(t *testing.T) {
	s := open(t, t.TempDir(), Options{UserQuota: 100, Used: func(engine.ID) (int64, error) { return 100, nil }})
	set := func(user engine.ID, width int) error {
		var b bytes.Buffer
		noError(t, png.Encode(&b, image.NewGray(image.Rect(0, 0, width, 9))))
		_, err := s.AvatarBy(t.Context(), user, &b)
		return err
	}
	noError(t, set(ann, 1))
	var err error
	for width := 2; width < 20 && err == nil; width++ {
		err = set(ann, width)
	}
	wantRefusal(t, err, "within a day")
	noError(t, set(bob, 1))
}
