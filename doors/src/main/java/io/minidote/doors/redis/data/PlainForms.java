package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.crdt.PlainUpdate;
import io.minidote.crdt.ScoredSet;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.protocol.Doubles;
import java.util.Optional;

/// The requests that have a [PlainUpdate] as their form. Its result is the reply, except that SET
/// answers OK. `PlainRequestsTest` compares them with the methods of their commands.
public final class PlainForms {

    private PlainForms() {}

    /// @return empty for another command, for options, several entries, or a malformed number
    public static Optional<PlainUpdate> of(Command command, Bytes bucket, Bytes[] words) {
        return switch (words.length) {
            case 2 -> of(command, bucket, words[1]);
            case 3 -> of(command, bucket, words[1], words[2]);
            case 4 -> of(command, bucket, words[1], words[2], words[3]);
            default -> Optional.empty();
        };
    }

    private static Optional<PlainUpdate> of(Command command, Bytes bucket, Bytes key) {
        return switch (command.name()) {
            case "incr" -> Optional.of(PlainUpdate.increment(bucket, key, 1));
            case "decr" -> Optional.of(PlainUpdate.increment(bucket, key, -1));
            default -> Optional.empty();
        };
    }

    private static Optional<PlainUpdate> of(Command command, Bytes bucket, Bytes key, Bytes word) {
        return switch (command.name()) {
            case "set" -> Optional.of(PlainUpdate.assign(bucket, key, word));
            case "incrby" -> increment(bucket, key, word, 1);
            case "decrby" -> increment(bucket, key, word, -1);
            case "sadd" -> Optional.of(PlainUpdate.member(bucket, key, word));
            case "lpush" -> Optional.of(PlainUpdate.push(bucket, key, word, true));
            case "rpush" -> Optional.of(PlainUpdate.push(bucket, key, word, false));
            default -> Optional.empty();
        };
    }

    private static Optional<PlainUpdate> of(
            Command command, Bytes bucket, Bytes key, Bytes first, Bytes second) {
        return switch (command.name()) {
            case "hset" -> Optional.of(PlainUpdate.field(bucket, key, first, second));
            case "zadd" -> score(bucket, key, first, second);
            default -> Optional.empty();
        };
    }

    private static Optional<PlainUpdate> increment(Bytes bucket, Bytes key, Bytes word, int sign) {
        var n = word.integer();
        return n.isEmpty() || n.getAsLong() == Long.MIN_VALUE
                ? Optional.empty()
                : Optional.of(PlainUpdate.increment(bucket, key, sign * n.getAsLong()));
    }

    private static Optional<PlainUpdate> score(Bytes bucket, Bytes key, Bytes word, Bytes member) {
        var number = Doubles.read(word);
        if (number.isEmpty()) {
            return Optional.empty();
        }
        var score = new ScoredSet.Score(number.getAsDouble());
        return Optional.of(PlainUpdate.score(bucket, key, member, score));
    }
}
