// Package portable defines the format in which a log of events is exported and imported: JSON Lines
// (https://jsonlines.org), which people and other programs can read.
//
// Its names may change in any release.
//
// # The format, version 1
//
// The first line is a header (header.go). Then comes a line for each event in order of ID, then a
// trailer with the number of events and the SHA-256 of all bytes before it. Every line ends with a
// newline. The file contains exactly the events that the header's position covers and its "after"
// does not, without gaps for any origin.
//
//	{"klatch_export":1,"klatch":"1.4.0","node":"7f97c18515774584","at":"...","position":"AX-X...","bodies":"shown","secrets":false}
//	{"origin":"7f97c18515774584","seq":7,"id":"01JD...","at":"...","kind":"message_posted","room":"01JD...","user":"01JD...","body":"tea?"}
//	{"events":1,"sha256":"9f86..."}
//
// An event has origin, seq, id, at and kind, and room and user if it has any. Then follow the fields
// of its kind, as table.go names them. "at" repeats the time in the ID. A field is present if and only
// if the event sets it, so that a reader can restore the event to the byte.
//
// A store of format 2 drops events that no view depends on. A line of kind "skipped" stands for the
// event with its seq and for as many before it as "earlier" says. Its ID has no meaning.
//
// Additions of later versions are kept too. A field that this version has no name for is in "extra",
// by its number. The content of a kind that it does not know, such as "kind_200", is in "data". Both
// are base64 of their CBOR (RFC 8949).
//
// # What an export leaves out
//
// The redactions of an event say which of its fields an export leaves out. The line names these fields in
// "withheld". Text is then empty, and every other field absent. The event itself is always present:
// only a log without gaps gives the same views.
//
// # What a Reader checks
//
// A Reader trusts nothing. It returns an error with the number of the line for a line that is too long or
// not JSON, a duplicate or unknown name, a wrong type, an event out of order, a gap, and a wrong count
// or checksum. It needs memory for one line, and for a number for each origin.
//
// # Reformatted files
//
// JSON tools and editors change the order of members, spaces and escapes. They add a byte order mark, CRLF
// or blank lines at the end, or drop the last newline. Reader and Relay accept all of these: the checksum
// may be that of the bytes, or that of the same values as a Writer encodes them (checksum.go). A changed
// value matches neither.
//
// # Rejected alternatives
//
// A checksum of canonical JSON (RFC 8785) in the trailer: existing files do not have it, and released
// versions would refuse it.
//
// Content as plain CBOR in base64: that codec has ten lines, but nobody else could read the file.
// encoding/json on the payload structs: it drops fields that the structs do not have, and cannot tell an
// empty field from an absent one.
package portable
