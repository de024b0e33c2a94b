package io.minidote.http;

import io.minidote.search.index.IndexStatus;
import io.minidote.search.service.SearchService;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/// The metrics of the search indexes. The label `index` is `BUCKET/NAME`.
record SearchMetrics(HttpBackend backend) implements MultiCollector {

    private static final String INDEX = "index";

    @Override
    public MetricSnapshots collect() {
        var all =
                backend.node()
                        .flatMap(SearchService::running)
                        .map(search -> search.indexes().statuses())
                        .orElse(List.of());
        var metrics = new MetricsBuilder();
        metrics.gauge(
                "minidote_search_documents",
                "Documents in each search index.",
                INDEX,
                each(all, IndexStatus::documents));
        metrics.gauge(
                "minidote_search_failures",
                "Keys that an index excludes because of a malformed value.",
                INDEX,
                each(all, IndexStatus::failures));
        metrics.gauge(
                "minidote_search_bytes",
                "Size of the files of an index.",
                INDEX,
                each(all, IndexStatus::bytes));
        metrics.gauge(
                "minidote_search_backlog",
                "Changed keys that the files of an index lack.",
                INDEX,
                each(all, IndexStatus::backlog));
        metrics.gauge(
                "minidote_search_progress",
                "Below 1 while an index is built or repaired.",
                INDEX,
                each(all, IndexStatus::progress));
        metrics.gauge(
                "minidote_search_stopped",
                "1 while an index is not updated, such as on a full disk, else 0.",
                INDEX,
                each(all, index -> index.trouble().isEmpty() ? 0 : 1));
        metrics.counter(
                "minidote_search_queries",
                "Answered requests that read an index.",
                INDEX,
                each(all, IndexStatus::searches));
        return metrics.build();
    }

    private static Map<String, Number> each(
            List<IndexStatus> all, Function<IndexStatus, Number> value) {
        var values = new TreeMap<String, Number>();
        all.forEach(index -> values.put(index.bucket() + "/" + index.name(), value.apply(index)));
        return values;
    }
}
