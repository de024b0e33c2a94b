package io.minidote.torture.verdict;

import io.minidote.client.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Compares searches with scans. Both are in one transaction, so they read one view.
public final class SearchComparison {

    public static final String PREFIX = "found:";
    public static final String INDEX = "found";
    public static final int KEYS = 16;

    private final List<String> findings = new ArrayList<>();
    private long comparisons;

    /// A search for a tag and a least number, a count by tag, and the reads of all keys.
    public static List<List<String>> requests(String tag, int least) {
        var requests = new ArrayList<List<String>>();
        requests.add(
                List.of(
                        "FT.SEARCH",
                        INDEX,
                        "@t:{%s} @n:[%d inf]".formatted(tag, least),
                        "NOCONTENT",
                        "LIMIT",
                        "0",
                        "" + KEYS,
                        "TIMEOUT",
                        "0"));
        requests.add(
                List.of(
                        "FT.AGGREGATE",
                        INDEX,
                        "*",
                        "TIMEOUT",
                        "0",
                        "GROUPBY",
                        "1",
                        "@t",
                        "REDUCE",
                        "COUNT",
                        "0"));
        for (var i = 0; i < KEYS; i++) {
            requests.add(List.of("HMGET", PREFIX + i, "t", "n"));
        }
        return requests;
    }

    /// @param replies to the [#requests]. A search may fail only because its index is not ready
    public synchronized void compare(String node, String tag, int least, List<Reply> replies) {
        for (var reply : replies) {
            if (reply instanceof Reply.Failure(var error)) {
                if (!reply.failsWith("TRYAGAIN") && !reply.failsWith("LOADING")) {
                    findings.add("%s answers %s".formatted(node, error));
                }
                return;
            }
        }
        var keys = new TreeSet<String>();
        var counts = new HashMap<Reply, Long>();
        for (var i = 0; i < KEYS; i++) {
            var fields = replies.get(2 + i).many();
            if (fields.stream().anyMatch(Reply.Text.class::isInstance)) {
                counts.merge(fields.getFirst(), 1L, Long::sum);
            }
            if (fields.getFirst().equals(new Reply.Text(tag))
                    && fields.getLast() instanceof Reply.Text(var number)
                    && Long.parseLong(number) >= least) {
                keys.add(PREFIX + i);
            }
        }
        var found = replies.getFirst().many();
        expect(node, found.getFirst().number(), (long) keys.size());
        expect(node, found.stream().skip(1).map(Reply::text).toList(), List.copyOf(keys));
        expect(
                node,
                replies.get(1).many().stream()
                        .skip(1)
                        .map(Reply::many)
                        .collect(
                                Collectors.toMap(
                                        group -> group.get(1),
                                        group -> Long.valueOf(group.get(3).text()),
                                        Long::sum)),
                counts);
        comparisons++;
    }

    private void expect(String node, Object searched, Object scanned) {
        if (!searched.equals(scanned)) {
            findings.add(
                    "at %s, a search has %s and a scan has %s".formatted(node, searched, scanned));
        }
    }

    public synchronized Verdict judge() {
        return new Verdict(
                "searches", "each search equals a scan of its view", comparisons, findings);
    }
}
