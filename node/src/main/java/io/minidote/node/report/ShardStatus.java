package io.minidote.node.report;

import io.minidote.runtime.Readable;
import io.minidote.shard.Shard;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// One shard in the status of a node.
///
/// @param trouble why it is down, or how its map differs
public record ShardStatus(
        Shard shard, boolean isOwn, ShardReport report, Optional<String> trouble) {

    private String state() {
        if (trouble.isPresent()) {
            return report.failure().isPresent() ? "down" : "misconfigured";
        }
        return report.number("serving") == 1 ? "serving" : "loading";
    }

    private boolean hasFigures() {
        return trouble.isEmpty() && !report.node().isEmpty();
    }

    SequencedMap<String, Object> values() {
        var values = new LinkedHashMap<String, Object>();
        values.put("name", shard.name());
        values.put("self", isOwn);
        values.put("address", shard.address());
        values.put("slots", shard.slots());
        values.put("state", state());
        trouble.ifPresent(why -> values.put("trouble", why));
        if (hasFigures()) {
            values.put("node", report.node());
            report.console().ifPresent(origin -> values.put("console", origin));
            List.of("members", "reachable", "keys", "memory_used", "memory_max")
                    .forEach(name -> values.put(name, report.number(name)));
        }
        return values;
    }

    /// A table, and a line for each trouble.
    static String text(List<ShardStatus> shards) {
        var table =
                new TextTable(
                        "shard",
                        "address",
                        "slots",
                        "state",
                        "node",
                        "members up",
                        "keys",
                        "memory");
        var troubles = new StringBuilder();
        for (var each : shards) {
            var report = each.report;
            var known = each.hasFigures();
            table.row(
                    each.shard.name() + (each.isOwn ? " (here)" : ""),
                    each.shard.address(),
                    each.shard.slots(),
                    each.state(),
                    report.node(),
                    known ? report.number("reachable") + " of " + report.number("members") : "",
                    known ? Readable.count(report.number("keys")) : "",
                    known
                            ? Readable.bytes(report.number("memory_used"))
                                    + " of "
                                    + Readable.bytes(report.number("memory_max"))
                            : "");
            each.trouble.ifPresent(why -> troubles.append('\n').append(why));
        }
        return table.toString() + troubles;
    }
}
