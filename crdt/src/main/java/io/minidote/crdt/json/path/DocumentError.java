package io.minidote.crdt.json.path;

/// A text or path is invalid or beyond a budget, or an update does not fit the document.
public final class DocumentError extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String why;

    public DocumentError(String why) {
        super(why, null, false, false);
        this.why = why;
    }

    public String why() {
        return why;
    }
}
