package io.minidote.strong;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Frame;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.fuzz.FuzzTarget;
import io.minidote.replica.Response;
import io.minidote.state.StrongKeys;
import io.minidote.transaction.Announcement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Each input is read as a message, as an entry and as answers. The seeds also fix their bytes.
class StrongFuzzTest extends FuzzTarget {
    private static final ReplicaId GROUP = new ReplicaId("strong", 1);
    private static final long PROCESS = 7;

    @Override
    public void hold(byte[] input) {
        var bytes = Bytes.copyOf(input);
        readsAgain(input, Message::read, Message::bytes);
        readsAgain(input, entry -> GroupEntry.read(GROUP, entry), GroupEntry::bytes);
        bounded(input, () -> Answers.read(new Announcement(StrongKeys.ANSWERS, bytes), PROCESS))
                .ifPresent(answers ->
                        assertThat(Answers.read(answers.announcement(), PROCESS))
                                .contains(answers));
    }

    private static <T> void readsAgain(
            byte[] input, Function<Bytes, Decoded<T>> read, Function<T, Bytes> write) {
        switch (bounded(input, () -> read.apply(Bytes.copyOf(input)))) {
            case Decoded.Malformed<T> malformed -> presentable(malformed.toString());
            case Decoded.Value<T> value ->
                    assertThat(read.apply(write.apply(value.value()))).isEqualTo(value);
        }
    }

    @Override
    protected Map<String, byte[]> seeds() {
        var clock = VectorClock.EMPTY.with(new ReplicaId("a", 2), 300);
        var text = Bytes.of("text");
        var entry =
                new GroupEntry(
                                List.of(
                                        new Frame(new Dot(GROUP, 5), 2, text),
                                        new Frame(new Dot(GROUP, 7), 1, text)),
                                clock)
                        .bytes();
        var answers =
                new Answers(
                        PROCESS,
                        3,
                        List.of(
                                text,
                                new Answers.Kept(1),
                                new Response.Refused("no"),
                                new Response.OutOfMemory(9, 8),
                                new Response.NoRoom()));
        var seeds =
                new HashMap<>(
                        Map.of(
                                "entry",
                                entry.toArray(),
                                "answers",
                                answers.announcement().text().toArray(),
                                "calls",
                                new Message.Calls(
                                                PROCESS,
                                                clock,
                                                2,
                                                3,
                                                List.of(Optional.of(text), Optional.empty()))
                                        .bytes()
                                        .toArray(),
                                "turn",
                                new Message.Turn(4).bytes().toArray(),
                                "offer",
                                new Message.Offer(entry).bytes().toArray(),
                                "confirm",
                                new Message.Confirm(clock).bytes().toArray(),
                                "has",
                                new Message.Has(clock).bytes().toArray(),
                                "probe",
                                new Message.Relayed(GROUP, GROUP, 1, new Message.RouteCheck(true))
                                        .bytes()
                                        .toArray(),
                                "consensus",
                                new Message.Relayed(GROUP, GROUP, 0, new Message.Consensus(text))
                                        .bytes()
                                        .toArray(),
                                "leaving",
                                new Message.Leaving().bytes().toArray()));
        seeds.put("lost", new Message.Lost(clock).bytes().toArray());
        return seeds;
    }
}
