package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.crdt.PlainUpdate;
import io.minidote.doors.redis.command.Command;
import java.util.Optional;

/// The requests that have a [PlainUpdate] as their form. Its result is the reply, except that SET
/// answers OK. `PlainRequestsTest` compares them with the methods of their commands.
public final class PlainForms {

    private PlainForms() {}

    /// @return empty for another command, for options, several entries, or a malformed number
    public static Optional<PlainUpdate> of(Command command, Bytes bucket, Bytes[] words) {
        return words.length == 3 && command.name().equals("set")
                ? Optional.of(PlainUpdate.assign(bucket, words[1], words[2]))
                : Optional.empty();
    }
}
