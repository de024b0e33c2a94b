package io.minidote.doors.redis.strong;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.doors.redis.command.Attempt;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.replica.Writing;
import java.util.List;

/// A local transaction that notices each use of a strong key.
public final class LocalAttempt extends Attempt {

    /// Ends the intent. Scripts can't catch it.
    static final class Diverted extends RuntimeException {
        private static final long serialVersionUID = 1;

        private Diverted() {
            super("it uses a strong key", null, false, false);
        }
    }

    private final Runnable onStrongKey;

    private LocalAttempt(Writing writing, Runnable onStrongKey) {
        super(writing);
        this.onStrongKey = onStrongKey;
    }

    /// A transaction that ends at its first use of a strong key.
    static LocalAttempt diverting(Writing writing) {
        return new LocalAttempt(
                writing,
                () -> {
                    throw new Diverted();
                });
    }

    /// Prepares a write of an interactive transaction. If it would run at the leader by itself, the
    /// commit needs the group, even if the write finds nothing to change.
    public static Attempt interactive(Writing writing, Command command, Request request) {
        if (writing.conditions().strong().isEmpty()) {
            return new Attempt(writing);
        }
        var context = ReadContext.of(writing);
        var placement =
                Placement.of(command, request, writing.conditions().strong(), context, false);
        if (placement == Placement.LEADER) {
            writing.conditions().requireStrong();
        } else if (placement == Placement.TRIED
                && Placement.of(command, request, writing.conditions().strong(), context, true)
                        == Placement.LEADER) {
            return new LocalAttempt(writing, writing.conditions()::requireStrong);
        }
        return new Attempt(writing);
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
        check(key.bucket(), key.key());
        return super.read(key);
    }

    @Override
    public List<DataType<?, ?, ?>> types(Bytes bucket, Bytes key) {
        check(bucket, key);
        return super.types(bucket, key);
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> Prepared<E> update(Key<S, O, E> key, O operation) {
        check(key.bucket(), key.key());
        return super.update(key, operation);
    }

    @Override
    public void changesAll(Bytes bucket) {
        if (conditions().strong().coversAny(bucket)) {
            onStrongKey.run();
        }
        super.changesAll(bucket);
    }

    private void check(Bytes bucket, Bytes key) {
        if (conditions().strong().covers(bucket, key)) {
            onStrongKey.run();
        }
    }
}
