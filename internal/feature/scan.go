package feature

import "github.com/klatch-chat/klatch/engine"

// Administrators' lists can be narrowed. There is no index of bots, administrators or the words of
// room names: a page scans at most maxScanned records, so it may be short or empty although there
// are more.

var maxScanned = 25_000 // tests lower it

// ListFilter narrows a list of accounts or rooms. Empty fields select all.
type ListFilter struct {
	Search string // prefixes of the words of names
	Kind   string // of accounts: admin, guest, bot or disabled; of rooms: named, direct or ownerless
}

// ScannedPage collects the matches of a scan.
type ScannedPage struct {
	Limit, scanned int
	IDs            []engine.ID
	last, Next     engine.ID
}

// Add takes the next record, and reports whether the scan continues.
func (p *ScannedPage) Add(id engine.ID, matches bool) bool {
	if p.scanned == maxScanned || matches && len(p.IDs) == p.Limit {
		p.Next = p.last
		return false
	}
	if matches {
		p.IDs = append(p.IDs, id)
	}
	p.last = id
	p.scanned++
	return true
}
