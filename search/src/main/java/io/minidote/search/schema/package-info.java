/// Definitions of indexes, and the values that they take from hashes and JSON documents. Start
/// reading at [io.minidote.search.schema.Definition].
package io.minidote.search.schema;
