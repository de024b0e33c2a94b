package io.minidote.migration.importing;

import io.minidote.client.Reply;
import io.minidote.migration.importing.Position.Phase;
import io.minidote.migration.load.Progress;
import io.minidote.state.ExpiryHold;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// An import into all shards of a database. The [Loader] of each source uses it within
/// [#exclusively].
///
/// An interruption leaves the shards at different positions. Then each source is read from the
/// earliest one, and a shard gets no items until the source has reached its position.
final class Load implements Import {

    /// The treatment of keys that the cluster has before the import.
    public enum Existing {
        REFUSE,
        REPLACE,
        FLUSH
    }

    private static final int NO_HOLD = -1;

    final Router router;
    final Sources sources;
    final Existing existing;
    final List<Pipeline> pipelines = new ArrayList<>();

    final Findings findings = new Findings(this);

    private final Progress progress;
    private final List<Progress> parts;
    private final ReentrantLock lock = new ReentrantLock(true);

    /// For each source: the time after which it ran all further commands.
    private final long[] times;

    private boolean holdsExpiries;

    /// Whether the pipelines have the positions of a stored import.
    private boolean isBegun;

    /// Stops the other sources, too.
    private @Nullable ImportFailed failure;

    public Load(List<TargetNode> nodes, Sources sources, Existing existing, Progress progress) {
        this.sources = sources;
        this.existing = existing;
        this.progress = progress;
        router = Router.of(nodes);
        parts = sources.divide(progress);
        times = new long[sources.count()];
        for (var i = 0; i < nodes.size(); i++) {
            pipelines.add(new Pipeline(nodes.get(i), router.limits().get(i), sources, progress));
        }
    }

    @Override
    public Loader destination(int source) {
        return new Loader(this, source, parts.get(source));
    }

    <T> T exclusively(Supplier<T> work) {
        lock.lock();
        try {
            if (failure != null) {
                throw failure;
            }
            return work.get();
        } catch (ImportFailed failed) {
            failure = failed;
            pipelines.forEach(Pipeline::settle);
            throw failed;
        } finally {
            lock.unlock();
        }
    }

    /// @throws ImportFailed if the import has stopped
    void requireRunning() {
        var _ = exclusively(() -> this);
    }

    /// Uses the connection of a shard between two transactions.
    <T> T ask(int shard, TargetNode.Question<T> question) {
        return exclusively(() -> {
            var pipeline = pipelines.get(shard);
            pipeline.drain();
            var answer = pipeline.node.ask(question);
            if (answer instanceof Reply reply) {
                pipeline.node.requireRunning(reply);
            }
            return answer;
        });
    }

    /// Whether there is an import to continue. Reads its positions from the shards, unless they are
    /// known.
    ///
    /// @throws ImportFailed if no import may run
    boolean findUnfinished() {
        if (isBegun) {
            return true;
        }
        var states = pipelines.stream().map(pipeline -> pipeline.node.state()).toList();
        if (existing == Existing.FLUSH) {
            return false;
        }
        if (states.stream().allMatch(state -> state.token().isEmpty())) {
            if (existing == Existing.REFUSE) {
                requireEmpty();
            }
            return false;
        }
        for (var i = 0; i < states.size(); i++) {
            var state = states.get(i);
            var positions = state.positions(sources);
            var place = router.shards().get(i).place();
            if (!state.obstacle().isEmpty()) {
                throw cannotResume(state.obstacle() + place);
            }
            if (positions.isEmpty()) {
                throw cannotResume(
                        state.token().isEmpty()
                                ? "one shard has ended it, or never begun it" + place
                                : "it had another source, or the slots of the source have moved");
            }
            pipelines.get(i).resume(state.token(), positions);
        }
        isBegun = true;
        return true;
    }

    private void requireEmpty() {
        var keys = keys();
        var libraries =
                pipelines.stream()
                        .mapToInt(pipeline -> pipeline.node.call("FUNCTION", "LIST").many().size())
                        .max()
                        .orElseThrow();
        if (keys + libraries > 0) {
            throw new ImportFailed(
                    String.format(
                            Locale.ROOT,
                            "the cluster already has %,d keys and %,d libraries, so nothing was imported: --replace overwrites those of the same name, --flush deletes all",
                            keys,
                            libraries));
        }
    }

    private long keys() {
        drain();
        return pipelines.stream()
                .mapToLong(pipeline -> pipeline.node.info("keyspace").keys())
                .sum();
    }

    /// Whether there are more keys than the snapshots have brought. The keys of commands are not
    /// counted.
    boolean hasOtherKeys() {
        var latest =
                IntStream.range(0, times.length)
                        .mapToObj(source -> positions(source).getLast())
                        .toList();
        return latest.stream()
                        .allMatch(at -> at.phase() == Phase.SNAPSHOT || at.phase() == Phase.NONE)
                && keys() > latest.stream().mapToLong(Position::offset).sum();
    }

    static ImportFailed cannotResume(String why) {
        return new ImportFailed(
                "the cluster has an unfinished import that can't be resumed: %s. --flush deletes all keys and begins again; --abandon ends it and keeps them"
                        .formatted(why));
    }

    /// The positions of a source at the shards, the earliest first.
    List<Position> positions(int source) {
        return pipelines.stream()
                .map(pipeline -> pipeline.positions[source])
                .sorted(Position.ORDER)
                .toList();
    }

    /// Replaces the stored import, with all its sources.
    void beginAnew(boolean deletes) {
        drain();
        pipelines.forEach(Pipeline::end);
        if (deletes) {
            pipelines.forEach(pipeline -> pipeline.beginFlush(hold()));
            for (var pipeline : pipelines) {
                pipeline.clear(0, Long.MAX_VALUE, null);
                pipeline.node.call("FUNCTION", "FLUSH");
            }
        }
        isBegun = true;
    }

    /// Keeps the content that expires after this time, for the later commands of a source.
    void hold(int source, long millis) {
        holdsExpiries = true;
        times[source] = millis;
    }

    private long hold() {
        if (holdsExpiries) {
            return Arrays.stream(times).min().orElseThrow();
        }
        return existing == Existing.REPLACE ? NO_HOLD : ExpiryHold.ONLY_WRITES;
    }

    /// Shards without items get a transaction too, so that no position stays far behind.
    void send() {
        var hold = hold();
        pipelines.forEach(pipeline -> pipeline.send(hold));
    }

    void drain() {
        pipelines.forEach(pipeline -> pipeline.node.flush());
        pipelines.forEach(Pipeline::drain);
    }

    @Override
    public boolean finish() {
        var skipped =
                pipelines.stream().mapToLong(pipeline -> pipeline.node.state().skipped()).sum();
        pipelines.forEach(Pipeline::end);
        progress.say(
                "imported %s%s",
                progress.counts(),
                skipped == 0
                        ? ""
                        : String.format(Locale.ROOT, ", except %,d that were skipped", skipped));
        return skipped == 0;
    }
}
