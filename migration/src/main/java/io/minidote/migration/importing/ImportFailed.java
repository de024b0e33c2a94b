package io.minidote.migration.importing;

/// An import has stopped. The message tells the user the cause.
final class ImportFailed extends RuntimeException {
    private static final long serialVersionUID = 1;

    public enum Reason {
        REFUSED,
        BAD_DATA,
        UNREACHABLE,

        /// The connection to a node has ended.
        TARGET_LOST,

        /// Another command has ended the import.
        ENDED
    }

    private final Reason reason;

    ImportFailed(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    ImportFailed(String message) {
        this(Reason.REFUSED, message);
    }

    public Reason reason() {
        return reason;
    }
}
