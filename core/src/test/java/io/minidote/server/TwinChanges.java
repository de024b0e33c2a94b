package io.minidote.server;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.DisableWinsFlag;
import io.minidote.crdt.Edit;
import io.minidote.crdt.EnableWinsFlag;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlyMap;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.JsonSites;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.MultiValueRegister;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.RemoveWinsSet;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.TwoPhaseSet;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.replica.Change;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Draws operations of every data type for [TwinReturnTest]. They don't depend on the data, so both
/// twins get the same ones.
final class TwinChanges {

    static final Bytes BUCKET = Bytes.of("0");

    private static final long FAR = 4_000_000_000_000L;

    private final Random random;
    private int serial;

    /// Begins each new element of a list.
    String side = "";

    TwinChanges(Random random) {
        this.random = random;
    }

    static Bytes name(DataType<?, ?, ?> type, int number) {
        return Bytes.of(type.name() + number);
    }

    /// A change of one of two keys, or of its time to live.
    Change<?, ?, ?> next(DataType<?, ?, ?> type) {
        var name = name(type, random.nextInt(5) / 4);
        if (type.reset().isPresent() && random.nextInt(8) == 0) {
            return random.nextInt(4) == 0
                    ? change(name, Deletions.TYPE, Deletions.Operation.DELETE)
                    : change(name, Expiry.TYPE, life());
        }
        return change(name, type, operation(type));
    }

    @SuppressWarnings("unchecked")
    private static <S extends Crdt<S, O, E>, O, E> Change<S, O, E> change(
            Bytes name, DataType<S, O, E> type, Object operation) {
        return new Change<>(new Key<>(BUCKET, name, type), (O) operation);
    }

    @SuppressWarnings("unchecked")
    private static <S extends Crdt<S, O, E>, O, E> Field.Change<S, O, E> inField(
            Bytes name, DataType<S, O, E> type, Object operation) {
        return new Field<>(name, type).change((O) operation);
    }

    private Expiry.Operation life() {
        return random.nextInt(3) == 0
                ? new Expiry.Operation.Persist()
                : new Expiry.Operation.ExpireAt(FAR + random.nextInt(100));
    }

    private Bytes word() {
        return Bytes.of("w" + random.nextInt(4));
    }

    private List<Bytes> words() {
        return Stream.generate(this::word).limit(1 + random.nextInt(2)).distinct().toList();
    }

    private Bytes number() {
        return Bytes.of(random.nextInt(1000));
    }

    private List<Bytes> elements() {
        return Stream.generate(() -> Bytes.of(side + serial++))
                .limit(1 + random.nextInt(3) / 2)
                .toList();
    }

    private Object oneOf(Supplier<?>... choices) {
        return choices[random.nextInt(choices.length)].get();
    }

    private Object operation(DataType<?, ?, ?> type) {
        if (type.reset().isPresent() && random.nextInt(9) == 0) {
            return type.reset().orElseThrow();
        }
        var adds = random.nextInt(5) < 3;
        return switch (type.empty()) {
            case ResettableCounter _ ->
                    new ResettableCounter.Operation.Increment(1 + random.nextInt(9));
            case BoundedCounter _ ->
                    random.nextInt(8) > 0
                            ? new BoundedCounter.Operation.Increment(5)
                            : new BoundedCounter.Operation.Decrement(1);
            case AddWinsSet _ ->
                    adds
                            ? new AddWinsSet.Operation.Add(words())
                            : new AddWinsSet.Operation.Remove(words());
            case RemoveWinsSet _ ->
                    adds
                            ? new RemoveWinsSet.Operation.Add(words())
                            : new RemoveWinsSet.Operation.Remove(words());
            case TwoPhaseSet _ ->
                    adds
                            ? new TwoPhaseSet.Operation.Add(words())
                            : new TwoPhaseSet.Operation.Remove(words());
            case GrowOnlySet _ -> new GrowOnlySet.Operation.Add(words());
            case EnableWinsFlag _ ->
                    adds
                            ? new EnableWinsFlag.Operation.Enable()
                            : new EnableWinsFlag.Operation.Disable();
            case DisableWinsFlag _ ->
                    adds
                            ? new DisableWinsFlag.Operation.Enable()
                            : new DisableWinsFlag.Operation.Disable();
            case LastWriterWinsRegister _ -> new LastWriterWinsRegister.Operation.Assign(number());
            case MultiValueRegister _ -> new MultiValueRegister.Operation.Assign(number());
            case HyperLogLog _ -> new HyperLogLog.Operation.Add(List.of(number()));
            case StringValue _ -> string();
            case ScoredSet _ -> scores();
            case Sequence _ -> list();
            case EntryStream _ -> stream();
            case JsonDocument _ -> document();
            case GrowOnlyMap _ -> field();
            case RecursiveResetMap _ -> map();
            default -> throw new AssertionError("no operations of " + type.name());
        };
    }

    private Object string() {
        return switch (random.nextInt(10)) {
            case 0 -> new Edit.Append(Bytes.of(random.nextInt(10)));
            case 1, 2, 3, 4 -> new StringValue.Operation.Increment(1 + random.nextInt(9));
            default -> new StringValue.Operation.Assign(number());
        };
    }

    private Object scores() {
        var scores = Map.of(word(), new ScoredSet.Score(random.nextInt(100)));
        var conditions = ScoredSet.Condition.values();
        return oneOf(
                () -> new ScoredSet.Operation.Add(scores),
                () -> new ScoredSet.Operation.Add(scores),
                () ->
                        new ScoredSet.Operation.AddIf(
                                conditions[random.nextInt(conditions.length)], scores),
                () -> new ScoredSet.Operation.Increase(word(), 1 + random.nextInt(9)),
                () -> new ScoredSet.Operation.Remove(words()),
                () -> new ScoredSet.Operation.Retain(words()));
    }

    private Object list() {
        return oneOf(
                () -> Sequence.Operation.Insert.elements(-1, elements()),
                () -> Sequence.Operation.Insert.elements(-1, elements()),
                () -> Sequence.Operation.Insert.elements(0, elements()),
                () -> Sequence.Operation.Insert.elements(random.nextInt(4), elements()),
                () -> new Sequence.Operation.Delete(random.nextInt(3) - 1, 1),
                () -> new Sequence.Operation.Delete(random.nextInt(3), 1 + random.nextInt(8)),
                () -> new Sequence.Operation.Set(random.nextInt(3), Bytes.of("set" + serial++)),
                () ->
                        new Sequence.Operation.Move(
                                random.nextInt(3), 1 + random.nextInt(2), random.nextInt(5)));
    }

    private Object stream() {
        var group = Bytes.of("group");
        var id = new StreamId(1 + random.nextInt(serial + 1), 0);
        Supplier<?> add =
                () -> new StreamOperation.Add(new StreamId(++serial, 0), List.of(word(), word()));
        var ids = Stream.iterate(1, n -> n + 1).limit(serial).map(n -> new StreamId(n, 0)).toList();
        return oneOf(
                add,
                add,
                add,
                () -> new StreamOperation.Delete(List.of(id)),
                () -> new StreamOperation.Trim(id),
                () ->
                        new StreamOperation.CreateGroup(
                                group, random.nextBoolean() ? id : StreamId.ZERO),
                () -> new StreamOperation.Deliver(group, word(), 2, true),
                () -> new StreamOperation.Deliver(group, word(), 1, true),
                () ->
                        new StreamOperation.Acknowledge(
                                group, ids.stream().filter(_ -> random.nextBoolean()).toList()),
                () ->
                        oneOf(
                                () -> new StreamOperation.DestroyGroup(group),
                                () -> new StreamOperation.MoveGroup(group, id),
                                () -> new StreamOperation.DeleteConsumer(group, word()),
                                () ->
                                        new StreamOperation.Claim(
                                                group,
                                                word(),
                                                0,
                                                List.of(new StreamOperation.Claimed(id, 2)))));
    }

    private Object document() {
        var n = serial++;
        var index = random.nextInt(3);
        var line =
                (String)
                        oneOf(
                                () -> "create [] {'list':[1,2],'n':0,'o':{}}",
                                () ->
                                        random.nextInt(3) == 0
                                                ? "assign [] {'list':[%d],'n':0,'o':{}}"
                                                        .formatted(n)
                                                : "create [] {'list':[],'n':0,'o':{}}",
                                () -> "insert ['list'] -1 " + n,
                                () -> "insert ['list'] %d %d {'x':%d}".formatted(index, n, n),
                                () -> "remove ['list',%d]".formatted(index),
                                () -> "assign ['list',%d] %d".formatted(index, n),
                                () -> "trim ['list'] %d %d".formatted(index, index + 2),
                                () -> "increment ['n'] " + n,
                                () -> "assign ['o','%s'] %d".formatted(word().text(), n),
                                () -> "remove ['o','%s']".formatted(word().text()),
                                () -> "clear ['o']");
        return JsonSites.operation(line);
    }

    private Field.Change<?, ?, ?> field() {
        DataType<?, ?, ?> type =
                switch (random.nextInt(6)) {
                    case 0 -> AddWinsSet.TYPE;
                    case 1 -> ResettableCounter.TYPE;
                    default -> StringValue.TYPE;
                };
        return inField(word(), type, operation(type));
    }

    private Object map() {
        return oneOf(
                () -> new RecursiveResetMap.Operation.Update(field()),
                () -> new RecursiveResetMap.Operation.Update(field()),
                () -> new RecursiveResetMap.Operation.Update(inField(word(), Expiry.TYPE, life())),
                () ->
                        new RecursiveResetMap.Operation.Assign(
                                words().stream().map(name -> Map.entry(name, number())).toList()),
                () ->
                        random.nextInt(4) > 0
                                ? new RecursiveResetMap.Operation.Remove(List.of(field().field()))
                                : oneOf(
                                        () ->
                                                new RecursiveResetMap.Operation.Assign(
                                                        Stream.iterate(0, n -> n + 1)
                                                                .limit(130)
                                                                .map(n ->
                                                                        Map.entry(
                                                                                Bytes.of(side + n),
                                                                                Bytes.of(n)))
                                                                .toList()),
                                        () -> new RecursiveResetMap.Operation.Delete(words())));
    }
}
