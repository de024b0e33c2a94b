/// The query language and the options of a search, parsed into values. Start reading at
/// [io.minidote.search.query.Clause].
package io.minidote.search.query;
