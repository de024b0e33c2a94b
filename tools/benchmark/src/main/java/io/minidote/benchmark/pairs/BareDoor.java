package io.minidote.benchmark.pairs;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.stream.StreamReaders;
import io.minidote.doors.redis.Commands;
import io.minidote.doors.redis.command.CommandTable;
import io.minidote.doors.redis.command.ConsumerPolls;
import io.minidote.doors.redis.command.Deletion;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.RequestContext;
import io.minidote.doors.redis.data.Deleting;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A Redis door with default settings and without connections.
final class BareDoor implements RequestContext {

    private static final CommandTable TABLE = new CommandTable(Commands.ALL);
    private static final int READERS = 16;

    private final Deletion deleting = new Deleting(List.of());
    private final StreamReaders readers = new StreamReaders(READERS);
    private final ConsumerPolls polls = new ConsumerPolls(READERS);
    private long chance;

    Request request(Stream<Bytes> words) {
        return new Request(
                Bytes.of(0), words.toArray(Bytes[]::new), chance++, this, Optional.empty());
    }

    @Override
    public int databases() {
        return 2;
    }

    @Override
    public int audience(Bytes channel) {
        return 0;
    }

    @Override
    public long idle(Bytes bucket, Bytes key) {
        return 0;
    }

    @Override
    public boolean countsUse() {
        return false;
    }

    @Override
    public int frequency(Bytes bucket, Bytes key) {
        return 0;
    }

    @Override
    public int largestValue() {
        return 30 << 20;
    }

    @Override
    public Deletion deleting() {
        return deleting;
    }

    @Override
    public StreamReaders streamReaders() {
        return readers;
    }

    @Override
    public ConsumerPolls consumerPolls() {
        return polls;
    }

    @Override
    public Collection<ReplicaId> knownReplicas() {
        return List.of(Site.A, Site.B);
    }

    @Override
    public CommandTable commands() {
        return TABLE;
    }
}
