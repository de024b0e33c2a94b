/// JSON documents as clients address them: by the paths of Redis 8.8, and by JSON Patch.
///
/// A path is parsed into selectors, which a search applies to the values of a document. An editor
/// turns each match into an operation of the type `json`. Paths come from clients and run on the
/// writer, so their length, their nesting and the work of a search are limited. For the same reason
/// regular expressions run without backtracking.
///
/// Start reading at [io.minidote.crdt.json.path.JsonPath] and
/// [io.minidote.crdt.json.path.DocumentEditor].
package io.minidote.crdt.json.path;
