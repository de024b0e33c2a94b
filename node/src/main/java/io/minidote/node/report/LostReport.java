package io.minidote.node.report;

import io.minidote.replica.Status;
import io.minidote.state.LostWrite;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// The writes of a node that lost against concurrent ones, for people and as JSON.
public record LostReport(Status.Lost lost) {

    public String text() {
        if (lost.latest().isEmpty()) {
            return "no write of this node has lost against a concurrent one";
        }
        var table =
                new TextTable("written", "key", "type", "field", "value", "lost to", "written at");
        for (var write : lost.latest()) {
            table.row(
                    written(write),
                    write.key().bucket().text() + "/" + write.key().key().text(),
                    write.key().type().name(),
                    write.field().text(),
                    write.value(),
                    write.by().name(),
                    write.since().millis() == 0 ? "not known" : write.since().instant().toString());
        }
        return table.toString();
    }

    private static String written(LostWrite write) {
        return write.written().map(time -> time.instant().toString()).orElse("not known");
    }

    public String json() {
        var values = new LinkedHashMap<String, Object>();
        values.put("count", lost.count());
        values.put("latest", lost.latest().stream().map(LostReport::values).toList());
        return ReportJson.write(values);
    }

    private static SequencedMap<String, Object> values(LostWrite write) {
        var values = new LinkedHashMap<String, Object>();
        values.put("bucket", write.key().bucket().text());
        values.put("key", write.key().key().text());
        values.put("type", write.key().type().name());
        if (write.field().length() > 0) {
            values.put("field", write.field().text());
        }
        values.put("value", write.value());
        write.written().ifPresent(time -> values.put("written", time.instant().toString()));
        values.put("lost_to", write.by().toString());
        values.put("lost_to_written", write.since().instant().toString());
        return values;
    }
}
