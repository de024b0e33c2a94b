/// The searches and index changes of all clients: threads, waiting, and other shards. Start reading
/// at [io.minidote.search.service.SearchService].
package io.minidote.search.service;
