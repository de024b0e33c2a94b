package io.minidote.codec;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.Syntax;
import io.minidote.crdt.dots.Stamp;
import io.minidote.state.Objects;
import io.minidote.store.Layout;
import java.util.stream.Stream;

/// Objects of every type, grown by the operations of two replicas. The updates of the second half
/// are not stable.
final class GrownObjects {
    private GrownObjects() {}

    /// The operations of a round. `#` is its number, and `~` a long word.
    private static String round(DataType<?, ?, ?> type) {
        return switch (type.name()) {
            case "counter_pn", "counter_b" -> "increment 1#";
            case "set_aw", "set_rw", "set_2p" -> "add a# b#~ c#;remove c#";
            case "set_go", "hyperloglog" -> "add a# b#~";
            case "register_mv", "register_lww" -> "assign #~";
            case "flag_ew", "flag_dw" -> "enable";
            case "string" -> "append #~;set_bit 1# 1;set_range # ab";
            case "sorted_set" -> "add # a#~;increase 2 b#;increase 1 c#;remove c#";
            case "map_go" -> "update a# string assign ~;update inner set_go add #~";
            case "map_rr" ->
                    "update a# string assign ~;update a# expiry expire_at 9#;update n# string increment 1;update inner sequence insert 0 ~;delete d#";
            case "sequence" -> "insert -1 a# ~ c;insert 0 b#;delete 0 1;set -1 d#";
            case "expiry" -> "expire_at 1#";
            case "deletions" -> "delete";
            case "stream" -> "append f #~;append f #;create_group g 0-0;deliver g c#";
            case "json" ->
                    "set_if_absent $ {\"list\":[],\"n\":0};append $.list \"#~\";set $.m# {\"a\":#};increment $.n 1";
            default -> throw new AssertionError("no operations for " + type);
        };
    }

    /// One key for each number of rounds.
    static <S extends Crdt<S, O, E>, O, E> Objects of(
            DataType<S, O, E> type, Layout layout, int... rounds) {
        var objects = Objects.in(layout);
        for (var count : rounds) {
            objects.put(new Key<>(SavedChunks.BUCKET, Bytes.of(count), type), grow(type, count));
        }
        return objects.build();
    }

    private static <S extends Crdt<S, O, E>, O, E> S grow(DataType<S, O, E> type, int rounds) {
        var state = type.empty();
        var clock = VectorClock.EMPTY;
        for (var i = 0; i < rounds; i++) {
            var replica = new ReplicaId(i < rounds - 2 ? "a" : "b", 1);
            state = i == rounds / 2 ? state.stabilize(clock).packed() : state;
            for (var line :
                    round(type).replace("#", "" + i).replace("~", "x".repeat(130)).split(";")) {
                if (state.prepare(parse(type, line), replica)
                        instanceof Prepared.Effect<E>(var effect)) {
                    var dot = new Dot(replica, clock.get(replica) + 1);
                    state =
                            state.apply(
                                    effect,
                                    new Stamp(
                                            dot,
                                            dot,
                                            clock,
                                            new HybridTime(clock.total() + 1 << 16)));
                    clock = clock.with(dot);
                }
            }
        }
        return state;
    }

    private static <O> O parse(DataType<?, O, ?> type, String line) {
        var words = Stream.of(line.split(" ")).map(Bytes::of).toList();
        var syntax =
                type.operations().stream()
                        .filter(each -> each.name().equals(words.getFirst().text()))
                        .findFirst()
                        .orElseThrow();
        return ((Syntax.Parsed.Operation<O>) syntax.parse().apply(words.subList(1, words.size())))
                .operation();
    }
}
