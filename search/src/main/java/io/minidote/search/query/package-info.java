/// The query language and the options of a search, parsed into values. Start reading at
/// [io.minidote.search.query.Clause].
///
/// Of the words that match a pattern, up to 256 are ranked, and fewer with several fields or
/// patterns. The others get an average score.
package io.minidote.search.query;
