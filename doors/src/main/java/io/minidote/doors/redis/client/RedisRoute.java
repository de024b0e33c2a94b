package io.minidote.doors.redis.client;

import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Action;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.statistics.CommandStats;
import io.minidote.doors.redis.statistics.KeyUse;
import io.minidote.state.Location;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A command with everything that its requests would otherwise derive from its row again and again.
///
/// @param reading its action if a request [only reads][#reads]
/// @param changing its action on data otherwise
/// @param talking its action in a transaction, if it uses only its connection
/// @param work estimates the work of a read; null if that never takes long
/// @param isRead whether no request of it changes data
/// @param isOnData whether it reads or changes data, at least in a transaction
/// @param isOrdinary whether it uses only some keys, and a user with all rights may always run it
/// @param isSmall whether it needs little time and memory, whatever the data
/// @param isBrief see [Command#isBrief]
/// @param isDeferred whether it reads many elements of one collection: see [Answer.Deferred]
/// @param isUse whether it counts as a use of its keys
public record RedisRoute(
        Command command,
        CommandStats.Of calls,
        Command.Reading reading,
        Command.Changing changing,
        Optional<Command.Talking> talking,
        Fact.@Nullable Work work,
        Fact.@Nullable Waiting waiting,
        Fact.@Nullable Reads someReads,
        Fact.@Nullable Decoding decoding,
        boolean isRead,
        boolean isOnData,
        boolean isOrdinary,
        boolean isSmall,
        boolean isBrief,
        boolean isDeferred,
        boolean isUse) {

    static RedisRoute of(Command command, CommandStats.Of calls) {
        var someReads = command.fact(Fact.Reads.class);
        var work = command.fact(Fact.Work.class);
        var reading =
                command.reading()
                        .orElse(someReads == null ? RedisRoute::noRead : someReads.reading());
        var action = command.action();
        return new RedisRoute(
                command,
                calls,
                reading,
                command.changing()
                        .orElse((writing, request) ->
                                reading.answer(ReadContext.of(writing), request)),
                command.talking(),
                Fact.Work.SHORT.equals(work) ? null : work,
                command.fact(Fact.Waiting.class),
                someReads,
                command.fact(Fact.Decoding.class),
                command.reading().isPresent(),
                command.reading().isPresent() || command.changing().isPresent(),
                (action instanceof Action.Read || action instanceof Action.Write)
                        && !command.has(Trait.READS_OTHER_KEYS)
                        && !command.has(Trait.NAMES_BUCKETS)
                        && !command.has(Trait.ONLY_AT_HUBS),
                command.isSmall(),
                command.isBrief(),
                action instanceof Action.Read
                        && command.keys().isOne()
                        && !command.isSmall()
                        && command.has(Trait.OF_COLLECTION),
                KeyUse.isUse(command));
    }

    private static Answer noRead(ReadContext context, Request request) {
        throw new IllegalStateException(request.keyword(0) + " is no read");
    }

    public String name() {
        return command.name();
    }

    /// Whether a view is enough for a request outside of a transaction.
    public boolean reads(Request request) {
        return isRead ? !mayBlock(request) : someReads != null && someReads.applies().test(request);
    }

    /// Whether a request may wait for an element.
    public boolean mayBlock(Request request) {
        return waiting != null && waiting.mayBlock().test(request);
    }

    /// Whether a request has a long word that is yet to be decoded.
    public boolean awaitsDecoding(Request request) {
        return decoding != null && decoding.isLong(request) && request.decoded() == null;
    }

    public boolean changesUsers() {
        return command.manner() == Command.Manner.MANAGES_USERS;
    }

    public Optional<Location> firstKey(Request request) {
        var at = command.firstKeyAt(request);
        return at > 0
                ? Optional.of(new Location(request.bucket(), request.word(at)))
                : Optional.empty();
    }
}
