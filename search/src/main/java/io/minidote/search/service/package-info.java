/// The searches and index changes of all clients: threads, waiting, and other shards. Start reading
/// at [io.minidote.search.service.SearchService].
///
/// With shards, each shard groups its own matches, and sends the rows of a cursor in batches. It
/// sends all matches at once for `TOLIST`, `QUANTILE`, `FIRST_VALUE` and `RANDOM_SAMPLE`, and for a
/// `SORTBY` before the first `GROUPBY`.
package io.minidote.search.service;
