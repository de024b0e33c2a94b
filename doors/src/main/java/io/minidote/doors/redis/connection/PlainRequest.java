package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.crdt.PlainUpdate;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Request;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import io.minidote.state.Location;
import java.util.Optional;

/// A request with a plain form. It runs as an intent only if the writer can't apply that form, for
/// example because the key has another type or a time to live.
@SuppressWarnings("ArrayRecordComponent") // it is never compared, and a list would be a copy
record PlainRequest(
        Connection connection, UpdateGate gate, Command command, Bytes[] words, PlainUpdate update)
        implements Intent {

    /// The request of a command that needs no chance, and whose keys are not tracked.
    static Request request(Connection connection, Bytes bucket, Bytes[] words) {
        return new Request(bucket, words, 0, connection.door(), Optional.of(connection.login()));
    }

    @Override
    public Outcome on(Writing writing) {
        var request = request(connection, update.key().bucket(), words);
        var intent =
                new CommandIntent(connection, command, request, command.changing().orElseThrow());
        intent.join(gate, Optional.empty());
        return intent.on(writing);
    }

    @Override
    public long bytes() {
        return Request.weight(words);
    }

    @Override
    public Optional<Location> firstKey() {
        return Optional.of(Location.of(update.key()));
    }

    @Override
    public boolean isAboutOneKey() {
        return true;
    }

    @Override
    public boolean isBrief() {
        return true;
    }
}
