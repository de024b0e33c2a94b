package io.minidote.search.service;

import io.minidote.base.Bytes;
import io.minidote.search.index.Searcher;
import io.minidote.search.query.Page;
import io.minidote.search.query.Row;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.Source;
import io.minidote.search.schema.Value;
import io.minidote.state.View;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.DoubleStream;

/// The numbers of FT.INFO, for all shards together.
///
/// @param progress below 1 while the index is built or repaired at any shard
public record IndexCounts(Searcher.Counts counts, double progress) {

    private static final Bytes FAILURES = Bytes.of("failures");
    private static final Bytes ERROR = Bytes.of("error");
    private static final Bytes PROGRESS = Bytes.of("progress");

    /// Counts the keys of an index that is not ready. Some clients name new keys by that number, so
    /// the documents that are indexed so far won't do.
    static IndexCounts byScan(View view, Bytes bucket, Definition definition, double progress) {
        var count = new long[1];
        view.bucket(bucket)
                .forEach(
                        definition::covers,
                        (_, types) -> count[0] += Source.isShown(definition, types) ? 1 : 0);
        return new IndexCounts(
                new Searcher.Counts(count[0], 0, Bytes.EMPTY, Bytes.EMPTY), progress);
    }

    Page page() {
        var fields = new LinkedHashMap<Bytes, Value>();
        fields.put(FAILURES, Value.of((double) counts.failures()));
        fields.put(ERROR, new Value.Text(counts.error()));
        fields.put(PROGRESS, Value.of(progress));
        return new Page(
                counts.documents(), List.of(new Row(counts.failedKey(), 0, 0, null, fields)));
    }

    /// @param page has a row of each shard
    public static IndexCounts of(Page page) {
        var example = Collections.max(page.rows(), Comparator.comparing(Row::key));
        return new IndexCounts(
                new Searcher.Counts(
                        page.total(),
                        (long) numbers(page, FAILURES).sum(),
                        example.key(),
                        example.fields().getOrDefault(ERROR, Value.nil()).bytes()),
                numbers(page, PROGRESS).average().orElse(1));
    }

    private static DoubleStream numbers(Page page, Bytes name) {
        return page.rows().stream()
                .mapToDouble(
                        row -> row.fields().getOrDefault(name, Value.nil()).number().orElse(0));
    }
}
