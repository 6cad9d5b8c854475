package pins

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/pagesize"
)

// lastFirst is the order of a list of pins.
func lastFirst(a, b Pin) int {
	return cmp.Or(cmp.Compare(b.At, a.At), b.Message.ID.Compare(a.Message.ID))
}

// cut reduces a sorted list to the page that a call asks for. The cursor is a place in the order, so
// it stays valid when its message is unpinned.
func (l *PinList) cut(c *feature.Call) error {
	if c.Limit == 0 {
		return nil
	}
	if c.After != "" {
		at, id, _ := strings.Cut(c.After, "-")
		ms, badTime := strconv.ParseInt(at, 10, 64)
		message, badID := core.ParseID(id)
		if badTime != nil || badID != nil {
			return feature.Invalid("after", "malformed", "after must be next of the previous page")
		}
		last := Pin{Message: core.Message{ID: message}, At: core.Time(ms)}
		l.Items = slices.DeleteFunc(l.Items, func(p Pin) bool { return lastFirst(p, last) <= 0 })
	}
	if n := min(c.Limit, pagesize.Fit(l.Items)); n < len(l.Items) {
		l.Items = slices.Delete(l.Items, n, len(l.Items))
		l.Next = fmt.Sprintf("%d-%s", int64(l.Items[n-1].At), l.Items[n-1].Message.ID)
		c.Next = l.Next
	}
	return nil
}
