package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Expiry.Operation;
import io.minidote.crdt.dots.Stamp;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ExpiryTest extends CrdtContract<Expiry, Operation, Operation> {

    private static final ReplicaId A = new ReplicaId("a", 1);

    /// The value if there is no string.
    @Override
    public Long value(History<Operation> history) {
        return due(history, Optional.empty()).orElse(Expiry.NEVER);
    }

    @Override
    public boolean exists(History<Operation> history) {
        return due(history, Optional.empty()).isPresent();
    }

    /// Of the lives that no later update has replaced: the longest one given no earlier than the
    /// visible assignment. If there is none, and the key was neither assigned nor written anew, the
    /// longest life that a removal has left behind.
    ///
    /// @param assignment of the visible string, if there is one
    static OptionalLong due(History<Operation> history, Optional<History.Event<?>> assignment) {
        var last =
                history.stream().filter(event -> history.after(event).findAny().isEmpty()).toList();
        var given =
                last.stream()
                        .filter(event -> counts(event, last, assignment))
                        .flatMapToLong(event -> given(event.operation()))
                        .max();
        if (given.isPresent()) {
            return given.getAsLong() == Expiry.FOREVER ? OptionalLong.empty() : given;
        }
        var writtenAnew =
                last.stream().anyMatch(event -> event.operation() instanceof Operation.Free);
        return assignment.isPresent() || writtenAnew
                ? OptionalLong.empty()
                : last.stream()
                        .map(History.Event::operation)
                        .flatMapToLong(operation ->
                                operation instanceof Operation.Leave(var until)
                                        ? LongStream.of(until)
                                        : LongStream.empty())
                        .max();
    }

    private static LongStream given(Operation operation) {
        return switch (operation) {
            case Operation.ExpireAt(var millis) -> LongStream.of(millis);
            case Operation.Persist() -> LongStream.of(Expiry.FOREVER);
            case Operation.Give(var until, _) -> LongStream.of(until);
            case Operation.Reset _, Operation.Free _, Operation.Begin _, Operation.Leave _ ->
                    LongStream.empty();
        };
    }

    private static boolean counts(
            History.Event<Operation> life,
            List<History.Event<Operation>> last,
            Optional<History.Event<?>> assignment) {
        return !(life.operation() instanceof Operation.Give)
                || assignment
                        .map(value -> {
                            var order = life.time().compareTo(since(value, last));
                            var a = life.dot().replica();
                            return order > 0
                                    || order == 0 && a.compareTo(value.dot().replica()) >= 0;
                        })
                        .orElse(true);
    }

    /// An assignment counts as being as old as the one whose time to live it keeps.
    private static HybridTime since(
            History.Event<?> assignment, List<History.Event<Operation>> lives) {
        return lives.stream()
                .filter(life -> life.transaction().equals(assignment.transaction()))
                .flatMap(life ->
                        switch (life.operation()) {
                            case Operation.Give(_, var since) -> since.stream();
                            case Operation.Free(var since) -> since.stream();
                            default -> Stream.<HybridTime>empty();
                        })
                .filter(since -> since.compareTo(assignment.time()) < 0)
                .findFirst()
                .orElse(assignment.time());
    }

    @Override
    DataType<Expiry, Operation, Operation> type() {
        return Expiry.TYPE;
    }

    @Override
    public Operation operation(Random random) {
        return switch (random.nextInt(12)) {
            case 0 -> new Operation.Persist();
            case 1, 2 -> new Operation.Reset();
            case 3, 4 -> new Operation.ExpireAt(random.nextInt(5));
            case 5 -> new Operation.Free(since(random));
            case 6, 7 -> new Operation.Leave(random.nextInt(5));
            case 8 -> new Operation.Give(Expiry.FOREVER, since(random));
            default -> new Operation.Give(random.nextInt(5), since(random));
        };
    }

    /// The mark is concurrent with both lives, which end before and after it.
    @Test
    void aLifeEndsNoValueThatBeginsAfterItsEnd() {
        var mark = new Dot(new ReplicaId("b", 1), 1);
        var marked =
                Expiry.EMPTY.apply(
                        new Operation.Begin(),
                        new Stamp(mark, mark, VectorClock.EMPTY, HybridTime.ofMillis(1_000)));
        var life = new Dot(A, 1);
        var stamp = new Stamp(life, life, VectorClock.EMPTY, HybridTime.ofMillis(100));
        var ended = marked.apply(new Operation.Give(1_000, Optional.empty()), stamp);
        var running = marked.apply(new Operation.Give(1_001, Optional.empty()), stamp);
        var both = VectorClock.upTo(mark).with(life);

        assertThat(ended.due()).isEmpty();
        assertThat(ended.stabilize(VectorClock.upTo(mark))).isEqualTo(ended);
        assertThat(ended.stabilize(VectorClock.upTo(life))).isEqualTo(marked);
        assertThat(ended.stabilize(both)).isEqualTo(Expiry.EMPTY);
        assertThat(running.due()).hasValue(1_001);
        assertThat(running.stabilize(both).lives().dots()).isEqualTo(life);
    }

    private static Optional<HybridTime> since(Random random) {
        return random.nextInt(3) > 0 ? Optional.empty() : Optional.of(at(random.nextInt(20)));
    }

    @Override
    List<Operation> effects() {
        return List.of(
                new Operation.ExpireAt(1_700_000_000_000L),
                new Operation.Reset(),
                new Operation.ExpireAt(0),
                new Operation.Persist(),
                new Operation.ExpireAt(Expiry.LATEST));
    }

    @Override
    Map<String, Twist<Expiry, Operation, Operation>> broken() {
        return Map.of(
                "a shorter life, or that it persists, is forgotten before it is stable",
                Twist.forgetsTooEarly(),
                "a longer life replaces those it has not seen",
                Twist.silencesTheUnseen(effect -> effect instanceof Operation.Give),
                "a merge brings back what was replaced",
                Twist.mergesWithoutClocks());
    }

    private static Expiry expiresAt(long millis) {
        return said(new Operation.ExpireAt(millis));
    }

    private static Expiry said(Operation operation) {
        var dot = new Dot(A, 1);
        return Expiry.EMPTY.apply(
                operation, new Stamp(dot, dot, VectorClock.EMPTY, HybridTime.ZERO));
    }

    private static HybridTime at(long millis) {
        return HybridTime.at(Instant.ofEpochMilli(millis));
    }

    @Test
    void aKeyHasExpiredAtItsExpiryTime() {
        assertThat(expiresAt(7).isOver(at(6).next())).isFalse();
        assertThat(expiresAt(7).isOver(at(7))).isTrue();
        assertThat(expiresAt(0).isOver(HybridTime.ZERO)).isTrue();
        assertThat(expiresAt(Expiry.LATEST).isOver(new HybridTime(Long.MAX_VALUE))).isFalse();
        assertThat(said(new Operation.Persist()).isOver(new HybridTime(Long.MAX_VALUE))).isFalse();
        assertThat(Expiry.EMPTY.isOver(at(7))).isFalse();
    }

    @Test
    void aPersistentKeyKeepsNoLifeOnceStable() {
        var persists = said(new Operation.Persist());
        assertThat(persists.stabilize(VectorClock.EMPTY)).isEqualTo(persists);
        assertThat(persists.stabilize(VectorClock.EMPTY.with(A, 1))).isEqualTo(Expiry.EMPTY);
    }

    /// Release 0f73bf2 can't read these effects, and writes no state that begins with a zero.
    @Test
    void livesWithTimesHaveTheirOwnEncoding() {
        var time = Optional.of(new HybridTime(3));
        var b = new ReplicaId("b", 2);
        var written = new StringBuilder();
        var state = said(new Operation.ExpireAt(5));
        var counter = 0;
        for (var operation :
                List.of(
                        new Operation.Give(7, Optional.empty()),
                        new Operation.Give(7, time),
                        new Operation.Free(Optional.empty()),
                        new Operation.Free(time),
                        new Operation.Leave(7))) {
            var out = new CausalWriter();
            Expiry.TYPE.writeEffect(operation, out);
            written.append(hex(out)).append(' ');
            var dot = new Dot(b, ++counter);
            state =
                    state.apply(
                            operation, new Stamp(dot, dot, VectorClock.EMPTY, new HybridTime(9)));
        }
        assertThat(written.toString()).isEqualTo("0407 050703 06 0703 0807 ");
        var out = new CausalWriter();
        Expiry.TYPE.writeState(state, out);
        assertThat(hex(out))
                .isEqualTo(
                        "0006000161000000000000000101000500016200000000000000020104070902"
                                + "02050709030203060902040709030205080709");
        assertThat(Decoded.of(new CausalReader(out.toBytes()), Expiry.TYPE::readState))
                .isEqualTo(new Decoded.Value<>(state));
    }

    private static String hex(CausalWriter out) {
        return HexFormat.of().formatHex(out.toBytes().toArray());
    }

    @Test
    void expiryTimesOutOfRangeAreRefused() {
        for (var millis : new long[] {-1, Long.MAX_VALUE}) {
            assertThatThrownBy(() -> new Operation.ExpireAt(millis))
                    .hasMessageContaining("not at " + millis);
        }
    }

    /// Nested maps, and maps whose fields cannot be removed, have no expiring fields.
    @Test
    void onlyRemovableStringsOfMapsExpire() {
        var persist = new Field<>(Bytes.of("f"), Expiry.TYPE).change(new Operation.Persist());
        assertThat(GrowOnlyMap.EMPTY.prepare(persist, A))
                .isEqualTo(
                        Prepared.refused(
                                "nothing expires in a map_go: what is in it cannot be removed"));
        var inner = new RecursiveResetMap.Operation.Update(persist);
        var outer = new Field<>(Bytes.of("m"), RecursiveResetMap.TYPE).change(inner);
        assertThat(
                        RecursiveResetMap.EMPTY.prepare(
                                new RecursiveResetMap.Operation.Update(outer), A))
                .isEqualTo(
                        Prepared.refused(
                                "what is in a map that is in a map does not expire by itself"));
    }
}
