package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.MINIDOTE;

import io.minidote.base.Bytes;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap.Operation;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Deletion;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.replica.Writing;
import io.minidote.state.KeyPrefix;
import java.util.List;

/// The deletion of keys at this door. Concurrent updates survive it, unless `redis.delete-wins`
/// contains a prefix of the key.
///
/// The setting applies to keys and hash fields that a client deletes. It does not apply to replaced
/// or expired ones, nor to a key that loses its last element.
public final class Deleting implements Deletion {

    public static final List<Command> COMMANDS =
            List.of(
                    MINIDOTE.write(
                            "minidote.del key …",
                            Manner.TAKES,
                            Keys.ALL.as(KeyAccess.CHANGED),
                            "Deletes keys as DEL does, and wins over concurrent updates.",
                            "wins over every update that has not seen it",
                            Deleting::deleteAndWin),
                    MINIDOTE.write(
                            "minidote.hdel key field …",
                            Manner.TAKES,
                            Keys.ONE.as(KeyAccess.CHANGED),
                            "Removes fields as HDEL does, and wins over concurrent updates of"
                                    + " them.",
                            "wins over every update of the fields that has not seen it",
                            (writing, request) ->
                                    Hashes.delete(writing, request, Operation.Delete::new)));

    private final List<KeyPrefix> wins;

    /// @param wins the setting `redis.delete-wins`
    public Deleting(List<KeyPrefix> wins) {
        this.wins = List.copyOf(wins);
    }

    /// Deletes all objects of a key. Returns OK or the reason for a refusal.
    @Override
    public Answer delete(Writing writing, Bytes bucket, Bytes key) {
        return wins(writing, bucket, key)
                ? deleteAndWin(writing, bucket, key)
                : KeySpace.clear(writing, bucket, key);
    }

    /// The operation that removes fields of a hash.
    @Override
    public Operation removal(Writing writing, Bytes bucket, Bytes key, List<Bytes> fields) {
        return wins(writing, bucket, key) ? new Operation.Delete(fields) : Hashes.removal(fields);
    }

    /// Whether `redis.delete-wins` applies to a key, which need not exist.
    @Override
    public boolean wins(Writing writing, Bytes bucket, Bytes key) {
        return !wins.isEmpty() && wins.stream().anyMatch(prefix -> prefix.has(bucket, key));
    }

    private static Answer deleteAndWin(Writing writing, Request request) {
        var count = 0;
        for (var key : request.from(1)) {
            count += writing.types(request.bucket(), key).isEmpty() ? 0 : 1;
            if (deleteAndWin(writing, request.bucket(), key) instanceof Answer.Failure failure) {
                return failure;
            }
        }
        return Answer.number(count);
    }

    private static Answer deleteAndWin(Writing writing, Bytes bucket, Bytes key) {
        for (var type : writing.types(bucket, key)) {
            if (type.reset().isEmpty()) {
                return KeySpace.cannotBeReset(type);
            }
        }
        return RedisType.update(
                writing, new Key<>(bucket, key, Deletions.TYPE), Deletions.Operation.DELETE);
    }
}
