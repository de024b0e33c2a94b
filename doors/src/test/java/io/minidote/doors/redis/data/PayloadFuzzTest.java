package io.minidote.doors.redis.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.codec.Seal;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.Syntax;
import io.minidote.doors.redis.backup.Portion;
import io.minidote.fuzz.FuzzTarget;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The arguments of RESTORE. Everything that decodes can be made anew, and the result can be dumped
/// and restored again and again.
///
/// An input is what stands behind the checksum and the version.
class PayloadFuzzTest extends FuzzTarget {

    private static final int BEFORE = Seal.BYTES + 1;

    /// What is made of objects is taken for their operations, too, and for an array of registers.
    private static final long MADE_ALWAYS = 32 << 20;

    @Override
    public void hold(byte[] input) {
        var sealed = new byte[BEFORE + input.length];
        sealed[Seal.BYTES] = 1;
        System.arraycopy(input, 0, sealed, BEFORE, input.length);
        Seal.put(sealed);
        var payload = Bytes.owning(sealed);
        assertThat(Payload.isWhole(payload)).isTrue();
        switch (bounded(input, () -> Payload.read(payload))) {
            case Decoded.Malformed<List<Payload.Item<?, ?, ?>>> malformed ->
                    presentable(malformed.toString());
            case Decoded.Value<List<Payload.Item<?, ?, ?>>>(var items) -> {
                assertThat(Payload.write(items)).isEqualTo(payload);
                var made = bounded(input, MADE_ALWAYS, () -> anew(items));
                if (!made.isEmpty()) {
                    var again = Payload.write(made);
                    assertThat(Payload.read(again)).isEqualTo(new Decoded.Value<>(made));
                    assertThat(Payload.write(anew(made))).isEqualTo(again);
                    var part = Portion.of(made);
                    assertThat(Portion.read(part.write())).contains(part);
                }
            }
        }
    }

    /// Those that can be.
    private static List<Payload.Item<?, ?, ?>> anew(List<Payload.Item<?, ?, ?>> items) {
        var made = new ArrayList<Payload.Item<?, ?, ?>>();
        items.forEach(item -> anew(item).ifPresent(made::add));
        return made;
    }

    private static Optional<? extends Payload.Item<?, ?, ?>> anew(Payload.Item<?, ?, ?> item) {
        return item.anew().filter(made -> made.state().exists());
    }

    /// One object of each type that can be made anew, and two that are at one key.
    @Override
    protected Map<String, byte[]> seeds() {
        var seeds = new TreeMap<String, byte[]>();
        for (var entry : DataTypes.ALL) {
            object(entry.type()).ifPresent(item -> seeds.put(item.type().name(), seed(item)));
        }
        seeds.put(
                "set_aw-and-hyperloglog",
                seed(
                        object(AddWinsSet.TYPE).orElseThrow(),
                        object(HyperLogLog.TYPE).orElseThrow()));
        return seeds;
    }

    /// What the first operation makes that makes anything.
    private static <S extends Crdt<S, O, E>, O, E> Optional<Payload.Item<S, O, E>> object(
            DataType<S, O, E> type) {
        for (var syntax : type.operations()) {
            if (type != Expiry.TYPE
                    && syntax.parse().apply(words(syntax))
                            instanceof Syntax.Parsed.Operation<O>(var operation)) {
                var item = Payload.Item.of(type, List.of(operation));
                if (item.isPresent() && item.get().state().exists()) {
                    return item.flatMap(Payload.Item::anew);
                }
            }
        }
        return Optional.empty();
    }

    private static List<Bytes> words(Syntax<?> syntax) {
        return Stream.of(syntax.arguments().split(" "))
                .<String>flatMap(argument ->
                        switch (argument) {
                            case "", "…" -> Stream.empty();
                            case "type" -> Stream.of("string");
                            case "operation" -> Stream.of("assign", "text");
                            case "path" -> Stream.of("$");
                            case "index" -> Stream.of("0");
                            default -> Stream.of("1");
                        })
                .map(Bytes::of)
                .toList();
    }

    private static byte[] seed(Payload.Item<?, ?, ?>... items) {
        var payload = Payload.write(List.of(items)).toArray();
        return Arrays.copyOfRange(payload, BEFORE, payload.length);
    }
}
