package io.minidote.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.MessageDigest;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class ByteReaderTest {

    private static final List<Long> NUMBERS =
            List.of(0L, 1L, -1L, 127L, 128L, -64L, -65L, Long.MAX_VALUE, Long.MIN_VALUE);

    private static Bytes bytes(int... values) {
        var array = new byte[values.length];
        for (var i = 0; i < values.length; i++) {
            array[i] = (byte) values[i];
        }
        return Bytes.copyOf(array);
    }

    private static String read(Bytes bytes, Function<ByteReader, ?> read) {
        return Decoded.of(bytes, read::apply).toString();
    }

    @Test
    void aWriterThatDrainsGivesTheDigestOfAllItsBytes() throws Exception {
        var sha = MessageDigest.getInstance("SHA-256");
        var whole = new ByteWriter();
        var drained = new ByteWriter();
        drained.drainInto(sha::update);
        for (var out : List.of(whole, drained)) {
            for (var i = 0; i < 1_000; i++) {
                out.writeVarint(31L * i * i);
                out.writeBytes(Bytes.of("x".repeat(i % 400 == 7 ? ByteWriter.LARGE + 1 : i % 90)));
            }
        }
        assertThat(drained.length()).isLessThan(1_000);
        drained.drain();
        assertThat(sha.digest()).isEqualTo(sha.digest(whole.toArray()));
    }

    @Test
    void whatWasWrittenIsRead() {
        var out = new ByteWriter();
        NUMBERS.forEach(out::writeVarint);
        NUMBERS.forEach(out::writeSigned);
        NUMBERS.forEach(out::writeLong);
        out.writeBoolean(true);
        out.writeInt(-2);
        out.writeBytes(Bytes.of("x"));
        out.writeText("grün");
        var in = new ByteReader(out.toBytes());
        NUMBERS.forEach(number -> assertThat(in.readVarint()).isEqualTo(number));
        NUMBERS.forEach(number -> assertThat(in.readSigned()).isEqualTo(number));
        NUMBERS.forEach(number -> assertThat(in.readLong()).isEqualTo(number));
        assertThat(in.readBoolean()).isTrue();
        assertThat(in.readInt()).isEqualTo(-2);
        assertThat(in.readBytes()).isEqualTo(Bytes.of("x"));
        assertThat(in.readText()).isEqualTo("grün");
        in.end();
    }

    /// Large ones are not copied before the end.
    @Test
    void largeValuesStandWhereTheyWereWritten() {
        var first = Bytes.owning(new byte[ByteWriter.LARGE + 1]);
        var last = Bytes.of("x".repeat(ByteWriter.LARGE + 2));
        var out = new ByteWriter();
        out.writeInt(1);
        out.writeBytes(first);
        out.writeText("between");
        out.writeBytes(last);
        assertThat(out.toBytes().length()).isEqualTo(out.length());
        var in = new ByteReader(out.toBytes());
        assertThat(in.readInt()).isEqualTo(1);
        assertThat(in.readBytes()).isEqualTo(first);
        assertThat(in.readText()).isEqualTo("between");
        assertThat(in.readBytes()).isEqualTo(last);
        in.end();

        assertThat(new ByteReader(out.toBytes(4, Bytes.owning(new byte[] {(byte) 0xAC, 2}))))
                .satisfies(numbered -> {
                    assertThat(numbered.readInt()).isEqualTo(1);
                    assertThat(numbered.readVarint()).isEqualTo(300);
                    assertThat(numbered.readBytes()).isEqualTo(first);
                    assertThat(numbered.readText()).isEqualTo("between");
                });

        var before = out.length();
        var whole = out.toBytes();
        out.writeBytes(first);
        out.truncate(before);
        assertThat(out.toBytes()).isEqualTo(whole);
        out.truncate(4);
        assertThat(out.toBytes()).isEqualTo(bytes(0, 0, 0, 1));
        out.writeBytes(last);
        out.clear();
        out.writeInt(2);
        assertThat(out.toBytes()).isEqualTo(bytes(0, 0, 0, 2));
    }

    @Test
    void aNumberHasOneForm() {
        assertThat(read(bytes(0x80, 0x00), ByteReader::readVarint))
                .isEqualTo("at byte 0: expected the shortest form of a number, found a longer one");
    }

    @Test
    void aNumberHas64Bits() {
        assertThat(
                        read(
                                bytes(
                                        0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF,
                                        0xFF),
                                ByteReader::readVarint))
                .contains("expected");
    }

    /// A count of a thousand million in five bytes allocates nothing.
    @Test
    void aCountIsBelievedOnlyAsFarAsThereAreBytes() {
        var out = new ByteWriter();
        out.writeVarint(1_000_000_000);
        assertThat(read(out.toBytes(), in -> in.readCount("elements")))
                .isEqualTo(
                        "at byte 0: expected a count of elements of at most 5, found 1000000000");
        assertThat(read(out.toBytes(), ByteReader::readBytes)).contains("a length of at most 5");
    }

    @Test
    void nothingMayFollow() {
        assertThat(read(bytes(1, 2), ByteReader::readByte))
                .isEqualTo("at byte 1: expected the end, found 1 more bytes");
    }

    @Test
    void textIsUtf8() {
        assertThat(read(bytes(1, 0xFF), ByteReader::readText))
                .isEqualTo("at byte 0: expected UTF-8 text, found 0xff");
    }

    @Test
    void aBooleanIsZeroOrOne() {
        assertThat(read(bytes(2), ByteReader::readBoolean))
                .isEqualTo("at byte 0: expected 0 or 1, found 2");
    }
}
