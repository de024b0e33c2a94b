package io.minidote.doors.redis.control;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.connection.Connection;
import io.minidote.doors.redis.connection.ConnectionGroup;
import io.minidote.doors.redis.connection.ConnectionStep;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Glob;
import io.minidote.doors.redis.pubsub.ClientSubscriptions;
import io.minidote.doors.redis.pubsub.ClientSubscriptions.Kind;
import io.minidote.doors.redis.pubsub.KeyEvents;
import io.minidote.doors.redis.pubsub.Subscriptions;
import io.minidote.doors.redis.pubsub.Subscriptions.Where;
import io.minidote.doors.users.Access.ChannelUse;
import io.minidote.eviction.EvictedKeys;
import io.minidote.replica.Writing;
import io.minidote.transaction.Announcement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/// The commands with which clients tell each other something that is not kept.
public final class PubSubCommands {

    private static final ConnectionGroup PUBSUB = new ConnectionGroup("pubsub", Trait.OF_CLIENTS);

    private static final Fact PUBLISHED =
            new Fact.Channels(words -> List.of(new ChannelUse(words.get(1), false)));

    public static final List<Command> COMMANDS =
            List.of(
                    PUBSUB.write(
                            "publish channel message",
                            Manner.PUBLISHES,
                            Keys.NONE,
                            "Sends a message to a channel's subscribers at all replicas, and returns "
                                    + "their number at reachable ones.",
                            "a message arrives after all messages and writes that its sender's replica had; concurrent messages arrive in any order",
                            (writing, request) -> publish(writing, request, request.word(1)),
                            PUBLISHED),
                    subscribing("subscribe channel …", "Subscribes to channels.", Kind.CHANNELS),
                    subscribing(
                            "psubscribe pattern …",
                            "Subscribes to channels whose names match patterns.",
                            Kind.PATTERNS),
                    unsubscribing(
                            "unsubscribe [channel …]",
                            "Unsubscribes from channels, or from all.",
                            Kind.CHANNELS),
                    unsubscribing(
                            "punsubscribe [pattern …]",
                            "Unsubscribes from patterns, or from all.",
                            Kind.PATTERNS),
                    PUBSUB.write(
                            "spublish shardchannel message",
                            Manner.PUBLISHES,
                            Keys.NONE,
                            "Like PUBLISH, for the subscribers of SSUBSCRIBE. It stays in the shard "
                                    + "of its channel.",
                            "as PUBLISH",
                            (writing, request) ->
                                    publish(writing, request, Subscriptions.shard(request.word(1))),
                            PUBLISHED,
                            new Fact.Slot(Keys.ONE::slot)),
                    subscribing(
                            "ssubscribe shardchannel …",
                            "Subscribes to the messages of SPUBLISH.",
                            Kind.SHARDS),
                    unsubscribing(
                            "sunsubscribe [shardchannel …]",
                            "Ends these subscriptions, or all.",
                            Kind.SHARDS),
                    PUBSUB.container("pubsub", "Shows subscriptions at all reachable replicas."),
                    PUBSUB.talk(
                            "pubsub|channels [pattern]",
                            Manner.LOOKS_AT_SUBSCRIPTIONS,
                            "Returns the channels that have subscribers.",
                            (connection, request) ->
                                    channels(
                                            connection,
                                            request,
                                            all(connection).channels(Where.EVERYWHERE))),
                    PUBSUB.talk(
                            "pubsub|numsub [channel …]",
                            Manner.LOOKS_AT_SUBSCRIPTIONS,
                            "Returns the number of subscribers of each channel.",
                            (connection, request) ->
                                    subscribers(connection, request, channel -> channel)),
                    PUBSUB.talk(
                            "pubsub|numpat",
                            Manner.LOOKS_AT_SUBSCRIPTIONS,
                            "Returns the number of subscribed patterns.",
                            (connection, _) ->
                                    Answer.number(all(connection).patterns(Where.EVERYWHERE))),
                    PUBSUB.talk(
                            "pubsub|shardchannels [pattern]",
                            Manner.LOOKS_AT_SUBSCRIPTIONS,
                            "Returns the SSUBSCRIBE channels that have subscribers.",
                            (connection, request) ->
                                    channels(connection, request, all(connection).shards())),
                    PUBSUB.talk(
                            "pubsub|shardnumsub [channel …]",
                            Manner.LOOKS_AT_SUBSCRIPTIONS,
                            "Returns the number of subscribers of each SSUBSCRIBE channel.",
                            (connection, request) ->
                                    subscribers(connection, request, Subscriptions::shard)),
                    PUBSUB.help("pubsub"));

    private PubSubCommands() {}

    private static Command subscribing(String usage, String summary, Kind kind) {
        var isPattern = kind == Kind.PATTERNS;
        var channels =
                new Fact.Channels(words ->
                        words.stream()
                                .skip(1)
                                .map(word -> new ChannelUse(word, isPattern))
                                .toList());
        var step = hearing((own, request) -> own.subscribe(kind, request));
        return new ConnectionGroup(of(kind), channels)
                .flow(usage, Manner.SUBSCRIBES, summary, step);
    }

    private static Command unsubscribing(String usage, String summary, Kind kind) {
        var step = hearing((own, request) -> own.unsubscribe(kind, request));
        return of(kind).flow(usage, Manner.SUBSCRIBES, summary, step);
    }

    private static ConnectionGroup of(Kind kind) {
        var slot = new Fact.Slot((kind == Kind.SHARDS ? Keys.ALL : Keys.NONE)::slot);
        return new ConnectionGroup(PUBSUB, Trait.FOR_SUBSCRIBERS, slot);
    }

    private static ConnectionStep hearing(BiFunction<ClientSubscriptions, Request, Answer> change) {
        return ConnectionStep.alone(
                        (connection, request) -> {
                            // Earlier messages precede the reply.
                            connection.outgoing().writeMessages();
                            return change.apply(connection.subscriptions(), request);
                        })
                .queued((connection, request) -> change.apply(connection.subscriptions(), request));
    }

    private static Answer publish(Writing writing, Request request, Bytes channel) {
        if (channel.equals(EvictedKeys.CHANNEL)) {
            return Answer.error("replicas tell each other of evicted keys in this channel");
        }
        writing.announce(new Announcement(channel, request.word(2)));
        return Answer.number(request.door().audience(channel));
    }

    private static Answer channels(Connection connection, Request request, Collection<Bytes> all) {
        if (request.size() > 3) {
            return Errors.wrongSubcommand(request);
        }
        var pattern = request.size() == 3 ? request.word(2) : Bytes.of("*");
        if (pattern.length() > Glob.LONGEST) {
            return Errors.PATTERN_TOO_LONG;
        }
        var glob = Glob.exact(pattern);
        var readable = request.readableKeys(connection.session().readContext());
        return new Answer.Many(
                all.stream()
                        .filter(glob::matches)
                        .filter(channel ->
                                KeyEvents.keyOf(channel).map(readable::test).orElse(true))
                        .<Answer>map(Answer.Bulk::new)
                        .toList());
    }

    /// @param stored the name of a channel in [Subscriptions]
    private static Answer subscribers(
            Connection connection, Request request, UnaryOperator<Bytes> stored) {
        var numbers = new ArrayList<Answer>();
        for (var channel : request.from(2)) {
            numbers.add(new Answer.Bulk(channel));
            numbers.add(Answer.number(all(connection).subscribers(stored.apply(channel))));
        }
        return new Answer.Many(numbers);
    }

    private static Subscriptions all(Connection connection) {
        return connection.door().subscriptions();
    }
}
