package io.minidote.doors.redis.export;

import io.minidote.base.Bytes;
import io.minidote.budget.HeapFull;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.stream.StreamProducers;
import io.minidote.doors.redis.types.Output;
import io.minidote.replica.ReplicaAccess;
import io.minidote.state.Location;
import io.minidote.state.View;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The keys that change from one view to the next, and the commands for the change of one key.
public final class KeyChanges implements AutoCloseable {

    private static final Set<String> AROUND = Set.of("MULTI", "SELECT", "EXEC");
    private static final Set<String> REPLACING = Set.of("SET", "UNLINK");

    private static final class TooLong extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final Backlog backlog;
    private View before = View.EMPTY;
    private Backlog.Cut cut = new Backlog.Cut(View.EMPTY, Map.of());

    /// @param limit the maximum memory in bytes
    /// @param giveUp receives the reason if changes are lost
    public KeyChanges(ReplicaAccess replica, long limit, Consumer<String> giveUp) {
        backlog = new Backlog(replica, limit, giveUp);
    }

    /// Whether no key has changed since [#view].
    public boolean isEmpty() {
        return backlog.isEmpty();
    }

    /// Goes on to the newest view, and returns the keys that may differ from the previous one.
    public Set<Location> advance() throws IOException, InterruptedException {
        before = cut.view();
        cut = backlog.cut();
        if (!cut.view().clock().covers(before.clock())) {
            throw new IOException("this node has started over");
        }
        return cut.keys().keySet();
    }

    public View before() {
        return before;
    }

    public View view() {
        return cut.view();
    }

    /// The commands that change a key from [#before] to [#view]. Empty if they would replace it,
    /// lose a part of it, or take more than `most` bytes or the free heap.
    public Optional<Stream<List<Bytes>>> commands(Location at, long most) {
        var parts = cut.keys().get(at);
        if (parts == null) {
            return Optional.of(Stream.empty());
        }
        if (parts.isWhole() || !isExpressible(before, at) || !isExpressible(view(), at)) {
            return Optional.empty();
        }
        var written = new WrittenCommands();
        var out =
                new Output(chunk -> {
                    if (!written.add(chunk, most)) {
                        throw new TooLong();
                    }
                });
        var omitted = new ArrayList<String>();
        try {
            new Difference(
                            out,
                            RedisKey.ALL_BUCKETS,
                            (_, part) -> omitted.add(part),
                            false,
                            _ -> true)
                    .write(before, new Backlog.Cut(view(), Map.of(at, parts)));
            out.flush();
        } catch (TooLong | HeapFull _) {
            return Optional.empty();
        }
        return omitted.isEmpty()
                        && written.read()
                                .noneMatch(words -> REPLACING.contains(words.getFirst().text()))
                ? Optional.of(
                        written.read().filter(words -> !AROUND.contains(words.getFirst().text())))
                : Optional.empty();
    }

    private static boolean isExpressible(View view, Location at) {
        var omitted = new ArrayList<String>();
        var key = RedisKey.of(view, at, RedisKey.ALL_BUCKETS, (_, part) -> omitted.add(part));
        return omitted.isEmpty()
                && switch (key.value() == null ? null : key.value().state()) {
                    case null -> false;
                    case HyperLogLog _ -> false;
                    case EntryStream stream ->
                            StreamProducers.GROUPS.stream().noneMatch(stream::hasGroup);
                    default -> true;
                };
    }

    @Override
    public void close() {
        backlog.close();
    }
}
