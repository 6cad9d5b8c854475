// Package groups has named lists of people, such as @design. Administrators define them and attach them to
// rooms, and everybody but guests can see and mention them. App mode has none.
//
// # Data flow
//
// Records of the server say who is in a group (members.go), and which rooms it grants (rooms.go). A request
// stores its change, and then reconciles the memberships of those rooms in small commits. A sign-on does both
// in its own write (claims.go). One node also reconciles all rooms at its start and after changes
// (reconciler.go), which finishes interrupted requests and corrects what nodes did with stale state.
//
// A granted membership is an ordinary one with a seat record. A mention of a group is stored as mentions of
// its people in the room. So rights, counts, notifications and older releases need to know nothing of groups.
//
// # Guarantees
//
//   - Once nodes have the same events, a membership that a group created lasts only while some group grants
//     it, whatever its role has become, and even if somebody adds the person again. Other memberships stay, and
//     so do those that an administrator has made permanent.
//   - People who leave a granted room, or are removed from it, stay out until the grant ends and begins again.
//   - Groups grant nothing to guests, or to people who are banned from the room.
//   - A new group inherits nothing from a deleted one of its name.
//
// # Rejected alternatives
//
// Checking groups at each access: every post would pay. A log consumer or stored jobs: they miss restored rooms,
// and two changes that are each harmless on their own node. New fields in the group's record: older releases
// drop them when they write it.
package groups
