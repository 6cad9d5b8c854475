package importer

import (
	"fmt"

	"github.com/klatch-chat/klatch/engine"
)

// v0.6.0 took the ObjectId(...) of mongoexport's CSV for a part of subjects and keys. Neither can change, and an
// app may have adapted its tokens to them. So the operator decides, before an import adds a second copy of everything.

const misreadRemedy = "To replace that import, follow \"Ids that v0.6.0 misread\" in CHANGELOG.md. To continue with those ids, add --verbatim-ids"

func (p *planner) checkMisread(in planRequest) error {
	for _, person := range in.People {
		if person.MisreadSubject == "" {
			continue
		}
		standing, err := p.Store.Standing(engine.UserOfSubject(person.MisreadSubject))
		if ignoreNotFound(err) != nil {
			return err
		}
		if err == nil && !standing.Deleted {
			return fmt.Errorf("%s: an earlier import gave this user the subject %s, so they would get a second account. %s", person.Place, person.MisreadSubject, misreadRemedy)
		}
	}
	for _, r := range in.Rooms {
		if r.MisreadKey == "" {
			continue
		}
		before, found, err := keyedRooms.Get(p.Store, engine.OfServer, sourceID(r.MisreadKey))
		if err != nil {
			return err
		}
		if !found || p.isCleared(r.MisreadKey, before.Room) {
			continue
		}
		_, err = p.Store.Room(before.Room)
		if err == nil {
			return fmt.Errorf("%s: an earlier import gave this room the %s, so its history would arrive twice. %s", r.Place, r.MisreadKey, misreadRemedy)
		}
		if ignoreNotFound(err) != nil {
			return err
		}
	}
	return nil
}
