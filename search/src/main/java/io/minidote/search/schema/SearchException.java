package io.minidote.search.schema;

import io.minidote.base.Bytes;
import java.util.stream.Stream;

/// A request has failed. The message is that of Redis wherever clients compare it.
public final class SearchException extends RuntimeException {

    private static final long serialVersionUID = 1;

    public enum Reason {
        INVALID,
        NO_INDEX,
        EXISTS,
        DENIED,

        /// The request needs more time or memory than it may take.
        LIMIT,

        /// An index or a shard is not ready. A later attempt may succeed.
        NOT_READY
    }

    private final Reason reason;

    public SearchException(Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    /// Long values of the client are shortened.
    public static SearchException invalid(String format, Object... values) {
        return new SearchException(
                Reason.INVALID,
                format.formatted(Stream.of(values).map(SearchException::shortened).toArray()));
    }

    public static SearchException unsupported(String option) {
        return invalid("%s is not supported", option);
    }

    public static String shortened(Object value) {
        var text =
                value instanceof Bytes bytes
                        ? bytes.slice(0, Math.min(512, bytes.length())).text()
                        : value.toString();
        return text.substring(0, Math.min(128, text.length())).replaceAll("\\p{Cc}", " ");
    }

    public Reason reason() {
        return reason;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
