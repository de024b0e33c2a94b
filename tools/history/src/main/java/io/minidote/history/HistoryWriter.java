package io.minidote.history;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import tools.jackson.core.ObjectWriteContext;

/// Writes a history as lines of JSON. Safe for any number of threads.
///
/// Each transaction is handed to the operating system as one whole line, so a history is valid up
/// to its last line even if the process is killed. Lines of one session must be written in the
/// order of its transactions. Different sessions need no common order.
public final class HistoryWriter implements Closeable {

    private final OutputStream out;

    private HistoryWriter(OutputStream out) {
        this.out = out;
    }

    /// Creates a file with a header.
    ///
    /// @param about facts about the run for the header, such as its seed
    public static HistoryWriter create(Path file, Map<String, String> about) throws IOException {
        return to(Files.newOutputStream(file), about);
    }

    /// Like [#create], for any stream. The writer closes it.
    public static HistoryWriter to(OutputStream out, Map<String, String> about) throws IOException {
        var writer = new HistoryWriter(out);
        writer.line(header(about));
        return writer;
    }

    public void append(Transaction transaction) throws IOException {
        line(TransactionJson.write(transaction));
    }

    private void line(String text) throws IOException {
        var bytes = (text + "\n").getBytes(StandardCharsets.UTF_8);
        synchronized (out) {
            out.write(bytes);
        }
    }

    private static String header(Map<String, String> about) {
        var text = new StringWriter();
        try (var json = TransactionJson.JSON.createGenerator(ObjectWriteContext.empty(), text)) {
            json.writeStartObject();
            json.writeNumberProperty(TransactionJson.MAGIC, TransactionJson.VERSION);
            about.forEach(json::writeStringProperty);
            json.writeEndObject();
        }
        return text.toString();
    }

    @Override
    public void close() throws IOException {
        synchronized (out) {
            out.close();
        }
    }
}
