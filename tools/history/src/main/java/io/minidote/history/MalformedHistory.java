package io.minidote.history;

/// A line that violates the format. The message names the line, the field, the value found and the
/// expected one.
public final class MalformedHistory extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final long line;

    MalformedHistory(long line, String problem) {
        super("line " + line + ": " + problem);
        this.line = line;
    }

    public long line() {
        return line;
    }
}
