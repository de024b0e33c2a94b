package io.minidote.search.index;

import io.minidote.base.Bytes;
import io.minidote.base.Fingerprint;
import io.minidote.search.schema.Attribute;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.lucene.index.Term;
import org.apache.lucene.util.BytesRef;

/// The fields and terms that every Lucene document has beside its attributes.
final class Layout {

    /// Files of another version are built again.
    static final String VERSION = "2";

    static final String KEY = "key";
    static final String FINGERPRINT = "fingerprint";
    static final String UNTIL = "until";
    static final String SCORE = "score";
    static final String ERROR = "error";

    /// A key without this mark has a document only for its fingerprint and its expiry.
    static final Term INDEXED = mark("indexed");

    static final Term FAILED = mark("failed");

    /// Begins a stem. No UTF-8 text has this byte, so no pattern matches a stem.
    static final byte STEM = (byte) 0xFF;

    private static final int LONGEST_TERM = 32_000;

    private Layout() {}

    private static Term mark(String text) {
        return new Term("mark", text);
    }

    static Term missing(Attribute field) {
        return mark("missing " + field.id());
    }

    static Term empty(Attribute field) {
        return mark("empty " + field.id());
    }

    static String sorted(Attribute field) {
        return "sorted " + field.id();
    }

    static String column(Attribute field) {
        return "column " + field.id();
    }

    static BytesRef term(String text) {
        return shorten(text.getBytes(StandardCharsets.UTF_8));
    }

    static BytesRef term(Bytes bytes) {
        return shorten(bytes.toArray());
    }

    static BytesRef stem(String text) {
        var term = term("+" + text);
        term.bytes[0] = STEM;
        return term;
    }

    /// Lucene limits terms, so a digest replaces the end of a long one.
    private static BytesRef shorten(byte[] bytes) {
        if (bytes.length <= LONGEST_TERM) {
            return new BytesRef(bytes);
        }
        var digest = Fingerprint.sha256().digest(bytes);
        return new BytesRef(
                ByteBuffer.allocate(LONGEST_TERM + digest.length)
                        .put(bytes, 0, LONGEST_TERM)
                        .put(digest)
                        .array());
    }

    static Bytes bytes(BytesRef ref) {
        return Bytes.copyOf(ref.bytes, ref.offset, ref.offset + ref.length);
    }
}
