package community

import (
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

func TestWhichBackupsAreASchedule(t *testing.T) {
	for name, c := range map[string]struct {
		hours []int
		want  bool
	}{
		"one upgrade":            {[]int{0}, false},
		"three attempts":         {[]int{0, 1, 2}, false},
		"an upgrade and a drill": {[]int{0, 1, 24, 25}, false},
		"monthly upgrades":       {[]int{0, 720, 1440, 2160}, false},
		"nightly":                {[]int{0, 24, 48}, true},
		"twice a day":            {[]int{0, 12, 24, 36, 48}, true},
		"weekly":                 {[]int{0, 168, 336}, true},
		"by hand after a stop":   {[]int{0, 24, 48, 1000}, true},
	} {
		var r backupRecord
		for _, hour := range c.hours {
			r = r.next(LastBackup{At: engine.Time(time.Date(2027, 1, 1, 3+hour, 17, 0, 0, time.UTC).UnixMilli())})
		}
		if r.Scheduled != c.want {
			t.Errorf("%s: %+v", name, r)
		}
	}
}
