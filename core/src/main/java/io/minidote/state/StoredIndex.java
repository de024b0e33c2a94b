package io.minidote.state;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.MalformedBytes;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.LastWriterWinsRegister.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The place of a search index's definition, or of an alias: a register in a reserved bucket.
///
/// The register of an index has the words of `FT.CREATE` after the name. That of an alias has one
/// word, the name of the index.
///
/// @param bucket the bucket of the indexed keys
public record StoredIndex(boolean isAlias, Bytes bucket, Bytes name) {

    public static final Bytes BUCKET = Bytes.of("minidote:indexes");

    private static final Pattern HEAD = Pattern.compile("(index|alias):(0|[1-9]\\d{0,8}):");

    public static StoredIndex index(Bytes bucket, Bytes name) {
        return new StoredIndex(false, bucket, name);
    }

    public static StoredIndex alias(Bytes bucket, Bytes name) {
        return new StoredIndex(true, bucket, name);
    }

    /// Such as `index:1:0:products`: kind, length of the bucket, bucket, name.
    public Key<LastWriterWinsRegister, Operation, Operation> key() {
        var head = Bytes.of((isAlias ? "alias:" : "index:") + bucket.length() + ":");
        return new Key<>(
                BUCKET,
                ByteWriter.joined(head, bucket, Bytes.of(":"), name),
                LastWriterWinsRegister.TYPE);
    }

    /// Whether its bucket is one of the database itself, such as that of the users.
    public boolean isReserved() {
        return bucket.startsWith(Bytes.of("minidote:"));
    }

    /// Empty for a key of another form.
    public static Optional<StoredIndex> at(Bytes key) {
        var head = HEAD.matcher(key.text());
        var end = head.lookingAt() ? head.end() + Integer.parseInt(head.group(2)) : key.length();
        return end >= key.length() || key.at(end) != ':'
                ? Optional.empty()
                : Optional.of(
                        new StoredIndex(
                                head.group(1).equals("alias"),
                                key.slice(head.end(), end),
                                key.slice(end + 1, key.length())));
    }

    /// The aliases and then the indexes, each in the order of their keys.
    ///
    /// @param stored the keys of [#BUCKET]
    public static List<StoredIndex> all(Bucket stored) {
        var keys = new TreeSet<Bytes>();
        stored.forEach(_ -> true, (key, _) -> keys.add(key));
        return keys.stream().flatMap(key -> at(key).stream()).toList();
    }

    public static Bytes value(List<Bytes> words) {
        var out = new ByteWriter();
        words.forEach(out::writeBytes);
        return out.toBytes();
    }

    /// Empty if the register does not exist, or is malformed.
    public static List<Bytes> words(LastWriterWinsRegister register) {
        var words = new ArrayList<Bytes>();
        try {
            var in = new ByteReader(register.exists() ? (Bytes) register.value() : Bytes.EMPTY);
            while (in.remaining() > 0) {
                words.add(in.readBytes());
            }
            return words;
        } catch (MalformedBytes _) {
            return List.of();
        }
    }
}
