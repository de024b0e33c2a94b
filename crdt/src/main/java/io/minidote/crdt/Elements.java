package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Fingerprint;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.crdt.sequence.JoinedElements;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// One or more byte strings in one array. Text takes the memory of its UTF-8, not an object for
/// each character.
public final class Elements implements Weighed {

    /// The [#ends] of elements that are all one byte long.
    private static final int[] SINGLE_BYTES = {};

    private final Bytes bytes;

    /// Where each element ends in [#bytes], or [#SINGLE_BYTES].
    private final int[] ends;

    private Elements(Bytes bytes, int[] ends) {
        this.bytes = bytes;
        this.ends = ends;
    }

    /// @param elements one or more
    public static Elements of(Collection<Bytes> elements) {
        if (elements.isEmpty()) {
            throw new IllegalArgumentException("one or more elements, not none");
        }
        if (elements.size() == 1) {
            var only =
                    elements instanceof List<Bytes> list
                            ? list.getFirst()
                            : elements.iterator().next();
            return of(only, new int[] {only.length()});
        }
        var joined =
                JoinedElements.of(
                        elements instanceof List<Bytes> list ? list : List.copyOf(elements));
        return of(joined.bytes(), joined.ends());
    }

    private static Elements of(Bytes bytes, int[] ends) {
        return new Elements(bytes, areSingleBytes(ends) ? SINGLE_BYTES : ends);
    }

    private static boolean areSingleBytes(int[] ends) {
        for (var i = 0; i < ends.length; i++) {
            if (ends[i] != i + 1) {
                return false;
            }
        }
        return true;
    }

    /// The characters of a text, which are its Unicode code points; empty if the bytes are empty or
    /// not UTF-8.
    public static Optional<Elements> characters(Bytes text) {
        if (text.length() == 0 || !isText(text)) {
            return Optional.empty();
        }
        var count = 0;
        for (var at = 0; at < text.length(); at += lengthOfCharacter(text.at(at))) {
            count++;
        }
        var ends = count == text.length() ? SINGLE_BYTES : new int[count];
        for (int i = 0, at = 0; i < ends.length; i++) {
            at += lengthOfCharacter(text.at(at));
            ends[i] = at;
        }
        return Optional.of(new Elements(text, ends));
    }

    private static boolean isText(Bytes bytes) {
        return isAscii(bytes) || isUtf8(bytes);
    }

    private static boolean isAscii(Bytes bytes) {
        for (var i = 0; i < bytes.length(); i++) {
            if (bytes.at(i) < 0) {
                return false;
            }
        }
        return true;
    }

    private static boolean isUtf8(Bytes bytes) {
        try {
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.toArray()));
            return true;
        } catch (CharacterCodingException _) {
            return false;
        }
    }

    /// The length in bytes, as the first byte tells it.
    private static int lengthOfCharacter(byte first) {
        var bits = first & 0xFF;
        return bits < 0x80 ? 1 : bits < 0xE0 ? 2 : bits < 0xF0 ? 3 : 4;
    }

    public int size() {
        return ends.length == 0 ? bytes.length() : ends.length;
    }

    private int end(int index) {
        return index < 0 ? 0 : ends.length == 0 ? index + 1 : ends[index];
    }

    public Bytes get(int index) {
        return size() == 1 ? bytes : bytes.slice(end(index - 1), end(index));
    }

    /// The length of the longest element.
    public int longest() {
        var longest = ends.length == 0 ? 1 : 0;
        for (var i = 0; i < ends.length; i++) {
            longest = Math.max(longest, ends[i] - end(i - 1));
        }
        return longest;
    }

    public void addTo(Fingerprint print) {
        print.add(bytes).add(ends.length);
        Arrays.stream(ends).forEach(print::add);
    }

    public List<Bytes> list() {
        return new ArrayList<>(view());
    }

    /// The elements, each of which is made when it is read.
    List<Bytes> view() {
        return size() == 1 ? List.of(bytes) : new JoinedElements(bytes, ends);
    }

    @Override
    public long weight() {
        return Weighed.object(8)
                + bytes.weight()
                + (ends.length == 0 ? 0 : Weighed.array(4L * ends.length));
    }

    private boolean areCharacters() {
        for (var i = 0; i < size(); i++) {
            var start = end(i - 1);
            if (end(i) == start || end(i) - start != lengthOfCharacter(bytes.at(start))) {
                return false; // true of most lists, and found without decoding text
            }
        }
        return isText(bytes);
    }

    /// Characters are written as text, other elements as a list. The first number contains the
    /// length of the text or list; its lowest bit tells which of them follows.
    void write(CausalWriter out) {
        if (areCharacters()) {
            out.writeVarint(2L * bytes.length() + 1);
            out.writeRaw(bytes);
        } else {
            out.writeVarint(2L * size());
            for (var i = 0; i < size(); i++) {
                out.writeVarint(end(i) - end(i - 1));
                out.writeRaw(bytes, end(i - 1), end(i));
            }
        }
    }

    /// Writes elements as [#write] does. They are not joined.
    static void write(List<Bytes> elements, CausalWriter out) {
        var length = 0L;
        for (var element : elements) {
            if (element.length() == 0
                    || element.length() != lengthOfCharacter(element.at(0))
                    || !isText(element)) {
                out.writeVarint(2L * elements.size());
                elements.forEach(out::writeBytes);
                return;
            }
            length += element.length();
        }
        out.writeVarint(2 * length + 1);
        elements.forEach(out::writeRaw);
    }

    static Elements read(CausalReader in) {
        var start = in.position();
        var length = in.readVarint(2L * in.remaining() + 1, "elements");
        var count = (int) (length / 2);
        if (count == 0 || count > in.remaining()) {
            throw in.malformed(
                    start, "from 1 to " + in.remaining() + " elements", Integer.toString(count));
        }
        if (length % 2 == 1) {
            return characters(in.readRaw(count))
                    .orElseThrow(() -> in.malformed(start, "UTF-8 text", "other bytes"));
        }
        var elements = count == 1 ? of(List.of(in.readBytes())) : readSeveral(in, count);
        if (elements.areCharacters()) {
            throw in.malformed(start, "characters as a text", "as a list");
        }
        return elements;
    }

    private static Elements readSeveral(CausalReader in, int count) {
        var ends = new int[count];
        var first = in.position();
        for (int i = 0, end = 0; i < count; i++) {
            var from = in.skipToEnd();
            end += in.position() - from;
            ends[i] = end;
        }
        var joined = new byte[ends[count - 1]];
        in.returnTo(first);
        for (var i = 0; i < count; i++) {
            var from = in.skipToEnd();
            in.all().copyTo(from, in.position(), joined, ends[i] - (in.position() - from));
        }
        return of(Bytes.owning(joined), ends);
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || other instanceof Elements that
                        && bytes.equals(that.bytes)
                        && Arrays.equals(ends, that.ends);
    }

    @Override
    public int hashCode() {
        return 31 * bytes.hashCode() + Arrays.hashCode(ends);
    }

    @Override
    public String toString() {
        return list().toString();
    }
}
