package io.minidote.node.report;

import static io.minidote.runtime.Readable.bytes;
import static io.minidote.runtime.Readable.word;

import io.minidote.memory.MemoryGuard;
import java.util.Map;
import java.util.StringJoiner;

/// The memory of a server's process in its status.
final class ProcessReport {

    private ProcessReport() {}

    static void putValues(MemoryGuard.Report process, Map<String, Object> values) {
        values.put("total", process.total());
        values.put("resident", process.use().resident());
        values.put("heap", process.use().heap());
        values.put("tables", process.use().tables());
        values.put("old_versions", process.oldVersions());
        values.put("free_blocks", process.freeBlocks());
        process.held().forEach((holder, held) -> values.put(word(holder), held));
        values.put("buffers", process.use().buffers());
        values.put("jvm", process.use().jvm());
        values.put("paused_millis", process.paused().toMillis());
        values.put("process_full", process.isFull());
    }

    static String text(MemoryGuard.Report process) {
        var use = process.use();
        return "%s of %s: heap %s%s, tables %s (old versions %s, free %s), buffers %s, JVM about %s%s%s"
                .formatted(
                        use.resident() == 0 ? "a part" : bytes(use.resident()),
                        bytes(process.total()),
                        bytes(use.heap()),
                        accounts(process),
                        bytes(use.tables()),
                        bytes(process.oldVersions()),
                        bytes(process.freeBlocks()),
                        bytes(use.buffers()),
                        bytes(use.jvm()),
                        process.paused().isZero()
                                ? ""
                                : "; updates have waited %d ms for memory"
                                        .formatted(process.paused().toMillis()),
                        process.isFull()
                                ? "; no room for more data: raise memory.total, or remove data"
                                : "");
    }

    /// The accounts that hold memory, in parentheses.
    private static String accounts(MemoryGuard.Report process) {
        var all = new StringJoiner(", ", " (", ")").setEmptyValue("");
        process.held()
                .forEach((holder, held) -> {
                    if (held > 0) {
                        all.add(word(holder).replace('_', ' ') + " " + bytes(held));
                    }
                });
        return all.toString();
    }
}
