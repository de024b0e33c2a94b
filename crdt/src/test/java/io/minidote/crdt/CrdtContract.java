package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// The promises of every data type, as one suite. A type adds its specification, its operations,
/// and faults that this suite must detect.
///
/// `-Dminidote.histories=50000` tries more than the usual number of histories.
abstract class CrdtContract<S extends Crdt<S, O, E>, O, E> implements Trial.Meaning<O> {

    private static final int HISTORIES = Integer.getInteger("minidote.histories", 200);

    /// The search for a history that shows a fault ends here.
    private static final int MOST_HISTORIES = 1_000;

    abstract DataType<S, O, E> type();

    /// At least one effect of each kind that the first release wrote.
    abstract List<E> effects();

    /// The same for the kinds and forms that only later releases read.
    List<E> laterEffects() {
        return List.of();
    }

    private List<E> allEffects() {
        return Stream.concat(effects().stream(), laterEffects().stream()).toList();
    }

    /// Faulty implementations, by their fault.
    abstract Map<String, Twist<S, O, E>> broken();

    @Test
    void everyReplicaMatchesTheSpecification() {
        for (var seed = 1; seed <= HISTORIES; seed++) {
            Trial.run(type(), this, seed);
        }
    }

    @TestFactory
    Stream<DynamicTest> brokenIsNoticed() {
        return new TreeMap<>(broken())
                .entrySet().stream()
                        .map(entry ->
                                DynamicTest.dynamicTest(
                                        entry.getKey(),
                                        () ->
                                                assertThat(noticed(entry.getValue()))
                                                        .as("some history shows it")
                                                        .isTrue()));
    }

    private boolean noticed(Twist<S, O, E> twist) {
        var twisted = twist.of(type());
        for (var seed = 1; seed <= MOST_HISTORIES; seed++) {
            try {
                Trial.run(twisted, this, seed);
            } catch (AssertionError _) {
                return true;
            }
        }
        return false;
    }

    @Test
    void bytesMatchVersion1() throws IOException {
        if (!effects().isEmpty()) {
            holdBytes("v1", effects(), state(effects()));
        }
    }

    @Test
    void laterBytesMatchTheirRelease() throws IOException {
        if (!laterEffects().isEmpty()) {
            holdBytes("v2", laterEffects(), state(allEffects()));
        }
    }

    /// `-Dminidote.rewrite=true` writes the file anew, for a review of the difference.
    private void holdBytes(String release, List<E> effects, S state) throws IOException {
        var file = Path.of("src/test/bytes", release, type().name() + ".txt");
        var written = new StringBuilder();
        for (var effect : effects) {
            written.append("effect %s%n    %s%n".formatted(effect, hex(bytes(effect))));
        }
        written.append("state after these%n    %s%n".formatted(hex(stateBytes(state))));
        if (Boolean.getBoolean("minidote.rewrite")) {
            Files.createDirectories(file.getParent());
            Files.writeString(file, written);
        }
        assertThat(written.toString()).isEqualTo(Files.readString(file));
    }

    @Test
    void encodedValuesDecodeToEqualValues() {
        for (var effect : allEffects()) {
            assertThat(Decoded.of(new CausalReader(bytes(effect)), type()::readEffect))
                    .isEqualTo(new Decoded.Value<>(effect));
        }
        var state = state(allEffects());
        assertThat(Decoded.of(new CausalReader(stateBytes(state)), type()::readState))
                .isEqualTo(new Decoded.Value<>(state));
    }

    /// Every value that can be decoded is encoded as the same bytes: equal values have one form.
    @Test
    void damagedBytesAreMalformedOrEncodeAnotherValue() {
        allEffects()
                .forEach(effect -> damage(bytes(effect), type()::readEffect, type()::writeEffect));
        damage(stateBytes(state(allEffects())), type()::readState, type()::writeState);
    }

    private static <T> void damage(
            Bytes whole, Function<CausalReader, T> read, BiConsumer<T, CausalWriter> write) {
        for (var length = 0; length < whole.length(); length++) {
            assertThat(Decoded.of(new CausalReader(whole.slice(0, length)), read))
                    .as("the first %d bytes of %s", length, hex(whole))
                    .isInstanceOf(Decoded.Malformed.class);
        }
        for (var at = 0; at < whole.length(); at++) {
            for (var value = 0; value < 256; value++) {
                var damaged = whole.toArray();
                damaged[at] = (byte) value;
                var bytes = Bytes.copyOf(damaged);
                if (Decoded.of(new CausalReader(bytes), read)
                        instanceof Decoded.Value<T>(var readable)) {
                    var out = new CausalWriter();
                    write.accept(readable, out);
                    assertThat(hex(out.toBytes())).isEqualTo(hex(bytes));
                }
            }
        }
    }

    /// Applies the effects in turn at the replicas a and b; b has seen the first effect of a.
    private S state(List<E> effects) {
        var a = new ReplicaId("a", 1);
        var b = new ReplicaId("b", 0x0123456789ABCDEFL);
        var state = type().empty();
        for (var i = 0; i < effects.size(); i++) {
            var self = i % 2 == 0 ? a : b;
            var before = VectorClock.EMPTY.with(self, i / 2);
            var dot = new Dot(self, i / 2 + 1);
            var seen = i % 2 == 0 ? before : before.with(a, 1);
            state =
                    state.apply(
                            effects.get(i), new Stamp(dot, dot, seen, new HybridTime(1000L + i)));
        }
        return state;
    }

    private Bytes bytes(E effect) {
        var out = new CausalWriter();
        type().writeEffect(effect, out);
        return out.toBytes();
    }

    private Bytes stateBytes(S state) {
        var out = new CausalWriter();
        type().writeState(state, out);
        return out.toBytes();
    }

    private static String hex(Bytes bytes) {
        return HexFormat.of().formatHex(bytes.toArray());
    }
}
