/// Lucene indexes that lag behind the data, and searches that don't.
///
/// [io.minidote.search.index.Indexes] sorts the node's journal into the changed keys of each index.
/// The [io.minidote.search.index.Indexer] writes them to the files. Until then, an
/// [io.minidote.search.index.Overlay] hides their old documents from a search, and adds the new
/// ones. So a search equals a scan of its view.
package io.minidote.search.index;
