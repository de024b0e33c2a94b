package io.minidote.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class TreeLoaderTest {
    @ParameterizedTest
    @CsvSource({
        "0, 1",
        "1, 10",
        "1, 70000",
        "3, 700",
        "90, 20",
        "5000, 30",
        "2000, 700",
        "20, 70000",
        "1200, 70000",
        TreeLoader.RUN_ENTRIES + 900 + ", 3"
    })
    void hasTheEntriesOfATreeThatGotThemOneByOne(int count, int longest) {
        compare(ByteTree.NARROW, count, longest);
        compare(ByteTree.EMPTY, count, longest);
    }

    private static void compare(ByteTree empty, int count, int longest) {
        var random = new Random(count);
        var loader = new TreeLoader(empty, count);
        var expected = empty;
        for (var i = 0; i < count; i++) {
            var bits = i % 3 == 0 ? -random.nextInt(3) : random.nextLong() >> random.nextInt(40);
            var order = empty.isWide ? bits : Integer.toUnsignedLong((int) bits);
            var name = Bytes.of(1_000_000 + i);
            var value = new byte[random.nextInt(longest)];
            random.nextBytes(value);
            var body = new ByteWriter();
            body.writeBytes(name);
            body.writeRaw(Bytes.copyOf(value));
            loader.add(order, body);
            expected = expected.with(order, name, Bytes.copyOf(value));
        }

        var tree = loader.build();
        assertThat(tree).isEqualTo(expected);
        assertThat(tree.isSmall()).isEqualTo(tree.bytes() <= ByteTree.SMALL_BYTES);
        for (var at = expected.at(0); at.hasEntry(); at.next()) {
            assertThat(tree.seek(at.order(), at.name()).rank()).isEqualTo(at.rank());
        }
    }
}
