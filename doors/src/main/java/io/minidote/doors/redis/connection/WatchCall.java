package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.strong.Forwarded;
import io.minidote.doors.redis.strong.Placement;
import io.minidote.doors.users.User;
import io.minidote.replica.ReadMark;
import io.minidote.replica.Writing;
import io.minidote.state.Location;
import io.minidote.state.StrongKeys;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One WATCH. Behind unanswered updates the writer runs it, so that these don't count as changes.
final class WatchCall extends WriterCall {

    private final Bytes bucket;
    private final List<Bytes> keys;

    /// The [View#returns] when the client sent it.
    private final long returns;

    /// Null until it has run.
    private volatile @Nullable List<ReadMark> marks;

    /// The time at which the next field of a watched hash expires. No update shows that change.
    private volatile long fieldsUntil = View.NEVER;

    WatchCall(CommandRunner.Each runners, Bytes bucket, List<Bytes> keys, long returns) {
        super(runners);
        this.returns = returns;
        this.bucket = bucket;
        this.keys = keys;
    }

    /// Whether a key of these calls may have changed. It may if the writer has refused a call.
    static boolean touched(List<WatchCall> calls, Writing writing) {
        var all = marks(calls);
        return all == null
                || calls.stream().anyMatch(call -> call.fieldsUntil <= writing.expiredUpTo())
                || writing.conditions().touched(all);
    }

    /// Whether a field that these calls have seen has a time to live. Their marks don't tell that.
    static boolean hasExpiringField(List<WatchCall> calls) {
        return calls.stream().anyMatch(call -> call.fieldsUntil != View.NEVER);
    }

    /// The marks of these calls; null if one of them has not run.
    static @Nullable List<ReadMark> marks(List<WatchCall> calls) {
        var all = new ArrayList<ReadMark>();
        for (var call : calls) {
            var known = call.marks;
            if (known == null) {
                return null;
            }
            all.addAll(known);
        }
        return all;
    }

    @Override
    Outcome run(Writing writing, Optional<User> user) {
        return new Outcome.Done(
                mark(
                        writing.conditions().seen(),
                        writing.expiredUpTo(),
                        writing::types,
                        at -> writing.read(at.map())));
    }

    /// Marks the keys in the published view.
    Answer mark(View view) {
        return mark(view.clock(), view.time().millis(), view::types, at -> view.read(at.map()));
    }

    private Answer mark(
            VectorClock clock,
            long millis,
            BiFunction<Bytes, Bytes, List<?>> types,
            Function<Location, RecursiveResetMap> hashes) {
        var made = new ArrayList<ReadMark>(keys.size());
        var until = View.NEVER;
        for (var key : keys) {
            var shown = types.apply(bucket, key);
            made.add(new ReadMark(bucket, key, clock, !shown.isEmpty(), returns));
            if (shown.contains(RecursiveResetMap.TYPE)) {
                var hash = hashes.apply(new Location(bucket, key));
                until = Math.min(until, hash.dueAfter(millis).orElse(View.NEVER));
            }
        }
        fieldsUntil = until;
        marks = made;
        return Answer.OK;
    }

    /// The writer has refused it. The view may be later than the reads behind it, so EXEC must
    /// fail.
    @Override
    Answer read(CommandRunner runner, ReadContext context) {
        return Answer.OK;
    }

    @Override
    boolean isSmall() {
        return true;
    }

    @Override
    boolean changesUsers() {
        return false;
    }

    @Override
    public long bytes() {
        var bytes = 0L;
        for (var key : keys) {
            bytes += key.weight();
        }
        return bytes;
    }

    @Override
    public boolean onlyLooks() {
        return true;
    }

    @Override
    public boolean isBrief() {
        return true;
    }

    // --- strong keys

    boolean hasStrongKey(StrongKeys strong) {
        return keys.stream().anyMatch(key -> strong.covers(bucket, key));
    }

    @Override
    public Placement placement(StrongKeys strong, ReadContext context, boolean wasDiverted) {
        return Placement.LOCAL;
    }

    @Override
    public Forwarded forwarded() {
        throw new IllegalStateException("WATCH is local");
    }

    @Override
    public void ranAtLeader(Answer answer) {
        throw new IllegalStateException("WATCH is local");
    }
}
