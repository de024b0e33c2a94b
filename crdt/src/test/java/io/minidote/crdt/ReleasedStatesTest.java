package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Long histories give the same states and values as in release 4e3a289d, whose classes computed
/// these checksums. Otherwise the digests in a mixed cluster would differ.
@Tag("slow")
class ReleasedStatesTest {

    private static <S extends Crdt<S, O, E>, O, E> long checksum(
            DataType<S, O, E> type,
            int steps,
            BiFunction<Random, S, O> operation,
            BiFunction<Random, S, Bytes> read) {
        return new LongHistory<>(type, 1).run(steps, operation, read);
    }

    @Test
    void editedStrings() {
        assertThat(
                        checksum(
                                StringValue.TYPE,
                                4_000,
                                ReleasedStatesTest::edit,
                                (_, string) -> string.value().slice(0, string.length())))
                .isEqualTo(1596707834L);
    }

    private static StringValue.Operation edit(Random random, StringValue string) {
        if (random.nextInt(2_000) == 0) {
            return random.nextBoolean()
                    ? new StringValue.Operation.Reset()
                    : new StringValue.Operation.Assign(bytes(random, 9_000));
        }
        var bit = random.nextInt(8 * string.length() + 200);
        var field = new BitField(true, 1 + random.nextInt(64), bit);
        var n = random.nextLong() >> -field.width();
        return switch (string.exists() ? random.nextInt(8) : 0) {
            case 0 -> new StringValue.Operation.Increment(7);
            case 1 -> new Edit.Append(bytes(random, 20));
            case 2 -> new Edit.SetRange(bit / 8, bytes(random, random.nextBoolean() ? 10 : 300));
            case 3 -> new Edit.SetField(field, n);
            case 4 -> new Edit.IncrementField(field, n, BitField.Overflow.values()[bit % 3]);
            default -> new Edit.SetBit(bit, random.nextBoolean());
        };
    }

    @Test
    void editedStringsWithoutIncrements() {
        assertThat(
                        checksum(
                                StringValue.TYPE,
                                4_000,
                                (random, string) ->
                                        edit(random, string) instanceof Edit edit
                                                ? edit
                                                : new Edit.SetBit(3, true),
                                (_, string) -> string.value().slice(0, string.length())))
                .isEqualTo(578040794L);
    }

    private static Bytes bytes(Random random, int most) {
        var bytes = new byte[random.nextInt(most)];
        random.nextBytes(bytes);
        return Bytes.owning(bytes);
    }

    @Test
    void hyperLogLogs() {
        assertThat(
                        checksum(
                                HyperLogLog.TYPE,
                                1_000,
                                (random, _) ->
                                        random.nextInt(1_000) == 0
                                                ? new HyperLogLog.Operation.Reset()
                                                : new HyperLogLog.Operation.Add(
                                                        Stream.generate(() -> bytes(random, 9))
                                                                .limit(5)
                                                                .toList()),
                                (_, counted) -> Bytes.of(counted.value())))
                .isEqualTo(301765367L);
    }

    @Test
    void streams() {
        assertThat(
                        checksum(
                                EntryStream.TYPE,
                                4_000,
                                ReleasedStatesTest::change,
                                ReleasedStatesTest::read))
                .isEqualTo(1823332568L);
    }

    private static StreamId id(Random random, EntryStream stream) {
        var near = new StreamId(random.nextLong(stream.lastId().millis() + 1), 0);
        return stream.range(near, StreamId.GREATEST, 1).stream()
                .map(StreamEntry::id)
                .findFirst()
                .orElse(near);
    }

    private static StreamOperation change(Random random, EntryStream stream) {
        var group = Bytes.of(random.nextInt(2));
        var consumer = Bytes.of("c".repeat(random.nextInt(3)));
        var id = id(random, stream);
        var ids =
                stream.range(id, StreamId.GREATEST, 1 + random.nextInt(4)).stream()
                        .map(StreamEntry::id)
                        .toList();
        var words =
                List.of(
                        Bytes.of(random.nextInt(20) / 19),
                        bytes(random, random.nextInt(100) == 0 ? 5_000 : 90));
        if (random.nextInt(200) == 0) {
            return switch (random.nextInt(16)) {
                case 0 -> new StreamOperation.Reset();
                case 1 -> new StreamOperation.DestroyGroup(group);
                case 2, 3, 4 -> new StreamOperation.MoveGroup(group, id);
                case 5, 6, 7, 8 -> new StreamOperation.DeleteConsumer(group, consumer);
                default ->
                        new StreamOperation.Trim(
                                stream.upToAllBut(stream.size() * 4L / 5).orElse(id));
            };
        }
        return switch (random.nextInt(12)) {
            case 0, 1 ->
                    stream.hasGroup(group)
                            ? new StreamOperation.Deliver(
                                    group, consumer, 1 + random.nextInt(9), true)
                            : new StreamOperation.CreateGroup(group, id);
            case 2 -> new StreamOperation.Acknowledge(group, ids);
            case 3 ->
                    new StreamOperation.Claim(
                            group,
                            consumer,
                            5,
                            ids.stream()
                                    .map(each -> new StreamOperation.Claimed(each, 2))
                                    .toList());
            case 4 -> new StreamOperation.Delete(List.of(id));
            case 5 ->
                    new StreamOperation.Add(
                            new StreamId(stream.lastId().millis() + 1, random.nextInt(2) - 1),
                            words);
            default ->
                    new StreamOperation.Append(stream.lastId().millis() + random.nextInt(2), words);
        };
    }

    private static Bytes read(Random random, EntryStream stream) {
        var id = id(random, stream);
        var found = new ArrayList<Object>();
        found.add(stream.reverseRange(StreamId.ZERO, id, 2));
        found.add(stream.unread(stream.readUpTo(id, List::of), 2));
        found.add(stream.countBelow(id));
        found.add(stream.upToAllBut(random.nextInt(stream.size() + 1)));
        stream.group(Bytes.of(0))
                .ifPresent(group ->
                        found.addAll(
                                List.of(
                                        group.owners(),
                                        group.owned(Bytes.of("c"), id, 5),
                                        group.find(id).isPresent(),
                                        stream.countDue(group))));
        return Bytes.of(found.toString());
    }
}
