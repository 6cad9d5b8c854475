// Package schema derives JSON Schemas from the server's Go types, and TypeScript and Markdown
// from those schemas. Only tests import it, so it is not in the binary. make docs runs these
// tests with -docs.update; without that flag they fail when a file is stale.
//
//	Go types of routes  -> engine/api/components.json -> docs/openapi.json, api.md, api-schemas.md
//	Go types of frames  -> docs/asyncapi.yaml, the tables of docs/reference/frames.md
//	both documents      -> web/client/src/protocol/generated.ts
//
// # How a type is read
//
// A struct is an object with the fields that encoding/json writes. A field is required unless it
// has omitempty or omitzero, also in a request. A required pointer may be null.
//
// The first paragraph of a doc comment is the description, without a leading "Name is". Further
// paragraphs are for readers of the Go code.
//
// The struct tag schema lists constraints, separated by commas:
//
//	Name             the value has a shared schema of scalars.go
//	maxLength=100    a keyword of JSON Schema; | separates the values of enum and type
//	required         the field is always present, although it has omitempty
//
// On a slice, all but minItems and maxItems apply to the elements. A line such as
// //schema:minProperties=1 in a type's doc comment constrains the whole object;
// requiredAny=a|b demands one of these fields.
//
// Constraints only describe: the handlers enforce them, and the tests of engine/api and
// engine/realtime validate the requests and responses that they make against the documents.
//
// # Why not a library
//
// invopop/jsonschema and google/jsonschema-go would replace only the walk over a struct's fields.
// The names, shared scalars, null rules and comments of unexported types would still be code of
// ours. The usual TypeScript generators need Node.js, which the staleness test must not.
package schema
