package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Sequence.Effect;
import io.minidote.crdt.Sequence.Operation;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.sequence.Hook;
import io.minidote.crdt.sequence.Hook.Side;
import io.minidote.crdt.sequence.Names;
import io.minidote.crdt.sequence.Position;
import io.minidote.crdt.sequence.Runs;
import io.minidote.crdt.sequence.SequenceMerge;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SequenceTest extends CrdtContract<Sequence, Operation, Effect> {

    private static final ReplicaId A = new ReplicaId("a", 1);

    private StrongList list = new StrongList();
    private int made;

    /// Of 20 operations, the number that are moves in addition to the usual ones; drawn with the
    /// first.
    private int moreMoves;

    @Override
    public void begin() {
        list = new StrongList();
        made = 0;
        moreMoves = -1;
    }

    @Override
    public boolean hasLevels() {
        return true;
    }

    @Override
    @SuppressWarnings("unchecked") // the value of a sequence is a list of bytes
    public boolean allows(Object shown, History<Operation> visible) {
        return list.allows((List<Bytes>) shown, visible);
    }

    /// The elements in any order.
    @Override
    public Object value(History<Operation> visible) {
        return list.contents(visible).values();
    }

    @Override
    public boolean exists(History<Operation> visible) {
        return !list.contents(visible).isEmpty();
    }

    @Override
    DataType<Sequence, Operation, Effect> type() {
        return Sequence.TYPE;
    }

    @Override
    public Operation operation(Random random) {
        var index = random.nextInt(9) - 4;
        moreMoves = moreMoves >= 0 ? moreMoves : random.nextInt(3) == 0 ? 15 : 0;
        return switch (made > 2 && random.nextInt(20) < moreMoves ? 15 : random.nextInt(20)) {
            case 0, 1, 2, 3, 4, 5, 6, 7, 8 ->
                    Operation.Insert.elements(
                            index,
                            Stream.generate(this::element).limit(1 + random.nextInt(3)).toList());
            case 9, 10, 11 -> new Operation.Delete(index, 1 + random.nextInt(3));
            case 12 ->
                    new Operation.DeleteEach(
                            List.of(
                                    new Operation.Delete(index, 1 + random.nextInt(2)),
                                    new Operation.Delete(random.nextInt(9) - 4, 1)));
            case 13, 14 -> new Operation.Set(index, element());
            case 15, 16, 17, 18 ->
                    new Operation.Move(index, 1 + random.nextInt(4), random.nextInt(9) - 4);
            default -> new Operation.Reset();
        };
    }

    /// A new element of one or two characters.
    private Bytes element() {
        made++;
        return Bytes.of(Character.toString('一' + made) + (made % 5 == 0 ? "!" : ""));
    }

    @Override
    List<Effect> effects() {
        var b1 = new Position(new ReplicaId("b", 0x0123456789ABCDEFL), 1, 0);
        var b5 = new Names(new Position(b1.replica(), 5, 0), false, 5);
        return List.of(
                insert(new Hook(Optional.empty(), Side.RIGHT, 1), "na\u00efve\ud83d\ude00"),
                new Effect.Insert(
                        new Hook(Optional.of(new Position(A, 1, 5)), Side.RIGHT, 7),
                        Elements.of(List.of(Bytes.of("two"), Bytes.EMPTY))),
                insert(new Hook(Optional.of(new Position(A, 1, 0)), Side.LEFT, 2), "x"),
                new Effect.Delete(List.of(new Names(new Position(A, 1, 1), false, 2))),
                new Effect.Set(b1, Bytes.of("new")),
                new Effect.Set(b1, Bytes.of("newer")),
                new Effect.Delete(
                        List.of(
                                new Names(new Position(b1.replica(), 1, 1), false, 1),
                                new Names(new Position(A, 2, 0), true, 1))),
                insert(new Hook(Optional.empty(), Side.RIGHT, 9), "z"),
                new Effect.Reset(),
                insert(new Hook(Optional.empty(), Side.RIGHT, 10), "moved"),
                new Effect.Move(
                        new Hook(Optional.of(b5.at(0)), Side.LEFT, 15),
                        List.of(b5.slice(3, 5)),
                        HybridTime.ZERO),
                new Effect.Move(
                        new Hook(Optional.empty(), Side.RIGHT, 17),
                        List.of(
                                new Names(new Position(b1.replica(), 4, 0), true, 1),
                                b5.slice(2, 4)),
                        new HybridTime(1_012)),
                new Effect.Move(
                        new Hook(Optional.of(b5.at(1)), Side.RIGHT, 18),
                        List.of(b5.slice(4, 5)),
                        HybridTime.ZERO));
    }

    @Override
    List<Effect> laterEffects() {
        var moved =
                new Names(new Position(new ReplicaId("b", 0x0123456789ABCDEFL), 5, 0), false, 5);
        return List.of(
                new Effect.DeleteRanges(List.of(new Sequence.Range(moved.at(0), moved.at(1)))),
                new Effect.Clear());
    }

    private static Effect insert(Hook hook, String text) {
        return new Effect.Insert(hook, Elements.characters(Bytes.of(text)).orElseThrow());
    }

    @Test
    void aMoveFromAPlaceKeepsItsBytes() {
        var element = new Names(new Position(A, 1, 2), false, 1);
        var move =
                new Effect.Move(
                        new Hook(Optional.empty(), Side.RIGHT, 3),
                        List.of(element),
                        HybridTime.ZERO);
        var effect = new Effect.MoveFrom(move, List.of(new Names(new Position(A, 5, 0), false, 1)));
        var out = new CausalWriter();
        type().writeEffect(effect, out);
        assertThat(out.toBytes().at(0)).isEqualTo((byte) 12);
        assertThat(type().readEffect(new CausalReader(out.toBytes()))).isEqualTo(effect);
        assertThat(type().effectLevel(effect)).isEqualTo(8);
    }

    @Override
    Map<String, Twist<Sequence, Operation, Effect>> broken() {
        var all = new TreeMap<>(brokenMoves());
        all.putAll(
                Map.of(
                        "an insert stands closest whatever it has not seen",
                        Twist.silencesTheUnseen(effect -> effect instanceof Effect.Insert),
                        "a set replaces settings it has not seen",
                        Twist.silencesTheUnseen(effect -> effect instanceof Effect.Set),
                        "a reset takes out what it has not seen",
                        Twist.silencesTheUnseen(effect -> effect instanceof Effect.Reset),
                        "levels do not grow with what is seen",
                        new Twist<>() {
                            @Override
                            public Prepared<Effect> prepare(
                                    Sequence state, Operation operation, ReplicaId self) {
                                return state.prepare(operation, self)
                                                instanceof
                                                Prepared.Effect<Effect>(
                                                        Effect.Insert(var hook, var elements))
                                        ? Prepared.as(
                                                new Effect.Insert(
                                                        new Hook(hook.parent(), hook.side(), 1),
                                                        elements))
                                        : state.prepare(operation, self);
                            }
                        },
                        "what is removed is forgotten before it is stable",
                        Twist.forgetsTooEarly(),
                        "a merge brings back what was removed",
                        Twist.mergesWithoutClocks(),
                        "a merge takes news for removed",
                        Twist.mergesAsIfItKnewAll()));
        return all;
    }

    private static Map<String, Twist<Sequence, Operation, Effect>> brokenMoves() {
        return Map.of(
                "a move wins over newer ones it has not seen",
                Twist.silencesTheUnseen(effect -> effect instanceof Effect.Move),
                "a move from a place wins over newer ones it has not seen",
                Twist.silencesTheUnseen(effect -> effect instanceof Effect.MoveFrom),
                "what two move is there twice",
                new Twist<>() {
                    @Override
                    public Sequence apply(Sequence state, Effect effect, Stamp stamp) {
                        return effect instanceof Effect.Move(var hook, var names, _)
                                ? movedAsCopied(state, hook, names, stamp)
                                : state.apply(effect, stamp);
                    }
                },
                "old places are forgotten before a move is stable",
                new Twist<>() {
                    @Override
                    public Sequence stabilize(Sequence state, VectorClock stable) {
                        return withoutOldPlaces(state.stabilize(stable));
                    }
                },
                "a merge leaves elements where each side has moved them",
                new Twist<>() {
                    @Override
                    public Sequence merge(
                            Sequence state, VectorClock mine, Sequence other, VectorClock theirs) {
                        return Sequence.of(
                                new SequenceMerge(state.runs(), mine, other.runs(), theirs)
                                        .places(_ -> {}));
                    }
                });
    }

    private static Sequence movedAsCopied(
            Sequence state, Hook hook, List<Names> names, Stamp stamp) {
        var elements =
                names.stream()
                        .flatMap(each -> IntStream.range(0, each.count()).mapToObj(each::at))
                        .flatMap(name -> Stream.ofNullable(state.runs().showing(name)))
                        .map(place -> state.get(place.shownBefore()).orElseThrow())
                        .toList();
        var copied =
                elements.isEmpty()
                        ? state
                        : state.apply(new Effect.Insert(hook, Elements.of(elements)), stamp);
        return copied.apply(new Effect.Delete(names), stamp);
    }

    private static Sequence withoutOldPlaces(Sequence state) {
        var runs = state.runs();
        var left = new Runs.Builder();
        runs.joined()
                .forEachRemaining(run -> {
                    if (run.shown() > 0
                            || runs.holding(run.names()).stream()
                                    .noneMatch(at -> at.run().shown() > 0)) {
                        left.add(run);
                    }
                });
        return Sequence.of(left.build());
    }
}
