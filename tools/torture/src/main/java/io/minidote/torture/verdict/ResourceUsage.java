package io.minidote.torture.verdict;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The memory, threads, open files and disk space of nodes over time. Checks that they grow only
/// with the data (P11).
///
/// Faults make single samples jump, so the check compares quartiles. It leaves out the first
/// quarter of a run, in which the JVMs and logs fill up. A resource has grown if its lower quartile
/// in the last quarter exceeds its upper quartile in the second.
public final class ResourceUsage {

    static final String BOUNDED = "P11 bounded";

    private static final long MIB = 1 << 20;
    private static final int COLUMNS = 10;

    /// In a shorter run the nodes still warm up in the second quarter.
    private static final Duration SHORTEST = Duration.ofMinutes(6);

    /// The samples that a quarter needs.
    private static final int LEAST_SAMPLES = 20;

    public enum Resource {
        MEMORY("memory, MiB", MIB, 64, 4),
        THREADS("threads", 1, 12, 0),
        FILES("open files", 1, 24, 0),
        DISK("disk, MiB", MIB, 32, 6);

        private final String title;
        private final long unit;
        private final long tolerance;
        private final long timesData;

        /// @param tolerance the growth that is always allowed, in units
        /// @param timesData the further growth that is allowed for each byte of new data
        Resource(String title, long unit, long tolerance, long timesData) {
            this.title = title;
            this.unit = unit;
            this.tolerance = tolerance;
            this.timesData = timesData;
        }
    }

    private final Duration time;
    private final long memoryLimit;
    private final NavigableMap<Duration, Long> data = new TreeMap<>();
    private final Map<String, Map<Resource, NavigableMap<Duration, Long>>> nodes = new TreeMap<>();

    /// @param time the length of the run
    /// @param memoryLimit the bytes that no sample of a node's memory may exceed
    public ResourceUsage(Duration time, long memoryLimit) {
        this.time = time;
        this.memoryLimit = memoryLimit;
    }

    public void addData(Duration at, long bytes) {
        data.put(at, bytes);
    }

    /// @param amount bytes, or a count
    public void add(String node, Resource resource, Duration at, long amount) {
        nodes.computeIfAbsent(node, _ -> new EnumMap<>(Resource.class))
                .computeIfAbsent(resource, _ -> new TreeMap<>())
                .put(at, amount);
    }

    Verdict judge() {
        var findings = new ArrayList<String>();
        var checks = 0;
        var newData = Math.max(0, quartile(part(data, 3, 4), 2) - quartile(part(data, 1, 4), 2));
        for (var node : nodes.entrySet()) {
            for (var series : node.getValue().entrySet()) {
                var resource = series.getKey();
                long peak = Collections.max(series.getValue().values());
                if (resource == Resource.MEMORY && peak > memoryLimit) {
                    findings.add(
                            "%s used %d MiB of memory, but may use only %d"
                                    .formatted(
                                            node.getKey(),
                                            Math.ceilDiv(peak, MIB),
                                            memoryLimit / MIB));
                }
                var early = part(series.getValue(), 1, 4);
                var late = part(series.getValue(), 3, 4);
                if (time.compareTo(SHORTEST) < 0
                        || Math.min(early.size(), late.size()) < LEAST_SAMPLES) {
                    continue;
                }
                checks++;
                var before = quartile(early, 3);
                var after = quartile(late, 1);
                if (after - before
                        > resource.tolerance * resource.unit + resource.timesData * newData) {
                    findings.add(
                            "%s: %s: from %d to %d, with %d MiB of new data"
                                    .formatted(
                                            node.getKey(),
                                            resource.title,
                                            before / resource.unit,
                                            after / resource.unit,
                                            newData / MIB));
                }
            }
        }
        return new Verdict(
                BOUNDED,
                "memory, threads, open files and disk use grow only with the data",
                checks,
                findings);
    }

    String table() {
        var text =
                new StringBuilder(
                        "resources, as the median of each %.1f s, and the peak:\n"
                                .formatted(time.toMillis() / 1_000.0 / COLUMNS));
        text.append(row("all", "data, MiB", data, MIB));
        nodes.forEach((node, all) ->
                all.forEach((resource, series) ->
                        text.append(row(node, resource.title, series, resource.unit))));
        return text.toString();
    }

    private String row(String node, String title, NavigableMap<Duration, Long> series, long unit) {
        var row = new StringBuilder("  %-5s %-12s".formatted(node, title));
        for (var i = 0; i < COLUMNS; i++) {
            var samples = part(series, i, COLUMNS);
            row.append("%6s".formatted(samples.isEmpty() ? "-" : quartile(samples, 2) / unit));
        }
        return row + " |%6d\n".formatted(series.values().stream().reduce(0L, Math::max) / unit);
    }

    /// The sorted samples of one of several equal parts of the run.
    private List<Long> part(NavigableMap<Duration, Long> series, int index, int parts) {
        var length = time.dividedBy(parts);
        return series
                .subMap(length.multipliedBy(index), length.multipliedBy(index + 1L))
                .values()
                .stream()
                .sorted()
                .toList();
    }

    private static long quartile(List<Long> sorted, int quartile) {
        return sorted.isEmpty() ? 0 : sorted.get(sorted.size() * quartile / 4);
    }
}
