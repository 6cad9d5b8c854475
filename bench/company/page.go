package company

// Page is the version of the web page that a run plays. A release is measured with its own page.
type Page string

// The pages.
const (
	CurrentPage Page = "current"
	PageV060    Page = "v0.6.0"
	PageV050    Page = "v0.5.0"
	PageV040    Page = "v0.4.0"
)

// Traffic returns nil for an unknown page.
func (p Page) Traffic() Traffic {
	return map[Page]Traffic{CurrentPage: Current, PageV060: trafficV060(), PageV050: trafficV050(), PageV040: Released}[p]
}

// trafficV060 is as recorded from commit 70a64fc3. It has its own paths, so that it does not change with Current.
func trafficV060() Traffic {
	const (
		message  = "/rooms/{room}/messages/{id}"
		newest   = "/rooms/{room}/messages?limit=50&collapsed=true"
		search   = "/search?q={word}&time_zone=UTC&utc_offset=0&limit=25&language=en-US"
		history  = newest + "&details=true"
		members  = "/rooms/{room}/members?limit={rows}&details=true"
		ofRoom   = "/rooms/{room}/rights /rooms/{room}/pins " + members
		ofPerson = "/me/preferences /me/blocks /me/categories /me/seen /me/rights /me/saved?limit=1 /me/pause /me/later?limit=100&reminded=true /community /people?ids={me}"
	)
	return Traffic{
		FirstOpen:       {"hello", Then, "get " + history, Then, "activity", "watch", "get " + ofPerson + " " + ofRoom, "read"},
		SecondOpen:      {"hello", Then, "activity", "watch", "get " + ofPerson + " " + ofRoom + " " + inLarge + authors, "read"},
		Reconnect:       {"hello", Then, "get /me/rights /rooms/{room}/rights /people?ids={me} " + members + " " + inLarge + authors},
		LateOpen:        {"hello", Then, "get " + history, "activity", "watch", "get " + ofPerson + " " + ofRoom, "read"},
		LateReconnect:   {"hello", Then, "get " + history, "activity", "get " + ofPerson + " " + ofRoom, "read"},
		Switch:          {"watch", "get " + history + " " + ofRoom, Then, "read"},
		ShowCrowd:       {"watch"},
		Older:           {"get " + history + "&before={id}"},
		Type:            {"typing"},
		Post:            {"post", Then, "read"},
		TypeReply:       {"signal"},
		Reply:           {"post", Then, "follow", "read", "read_thread"},
		Edit:            {"PATCH " + message},
		Thread:          {"get " + message + "/replies?details=true " + message, "get " + message + "/thread", Then, "read_thread"},
		Activity:        {"watch"},
		MoreActivity:    {"activity"},
		RefetchMembers:  {"get " + members},
		Notified:        {"active"},
		Root:            {"get " + message},
		Search:          {"get " + search},
		React:           {"react"},
		Vote:            {"vote", Then, "get " + message + "/poll"},
		Status:          {"get /me/account", "PATCH /me/profile", Then, "get /people?ids={me} /groups/joined"},
		Receive:         {"read"},
		RefetchActivity: {"activity"},
		RefetchPoll:     {"get " + message + "/poll"},
	}
}

// trafficV050 is as recorded from commit 8188ec70. It has its own paths, so that it does not change with Current.
func trafficV050() Traffic {
	const (
		message  = "/rooms/{room}/messages/{id}"
		newest   = "/rooms/{room}/messages?limit=50&collapsed=true"
		search   = "/search?q={word}&time_zone=UTC&utc_offset=0&limit=25&language=en-US"
		history  = newest + "&details=true"
		members  = "/rooms/{room}/members?limit=200&details=true"
		ofRoom   = "/rooms/{room}/rights /rooms/{room}/pins " + members
		ofPerson = "/me/preferences /me/blocks /me/categories /me/seen /me/rights /me/saved?limit=1 /me/pause /community /people?ids={me}"
	)
	return Traffic{
		FirstOpen:       {"hello", Then, "get " + history, Then, "activity", "watch", "get " + ofPerson + " " + ofRoom, "read"},
		SecondOpen:      {"hello", Then, "activity", "watch", "get " + ofPerson + " " + ofRoom, "read"},
		Reconnect:       {"hello", Then, "get /me/rights /rooms/{room}/rights /people?ids={me} " + members},
		Switch:          {"watch", "get " + history + " " + ofRoom, Then, "read"},
		ShowCrowd:       {"watch"},
		Older:           {"get " + history + "&before={id}"},
		Type:            {"typing"},
		Post:            {"post", Then, "read"},
		TypeReply:       {"signal"},
		Reply:           {"post", Then, "follow", "read", "read_thread", "activity"},
		Edit:            {"PATCH " + message},
		Thread:          {"get " + message + "/replies?details=true " + message, "get " + message + "/thread", Then, "read_thread", "activity", "get " + message + "/thread"},
		Activity:        {"watch"},
		MoreActivity:    {"activity"},
		Notified:        {"active"},
		Root:            {"get " + message},
		Search:          {"get " + search},
		React:           {"react"},
		Vote:            {"vote", Then, "get " + message + "/poll"},
		Status:          {"PATCH /me/profile", Then, "get /people?ids={me} /groups"},
		Receive:         {"read"},
		RefetchActivity: {"activity"},
		RefetchPoll:     {"get " + message + "/poll"},
	}
}
