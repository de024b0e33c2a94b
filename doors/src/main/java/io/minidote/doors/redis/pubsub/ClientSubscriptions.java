package io.minidote.doors.redis.pubsub;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Glob;
import io.minidote.doors.redis.protocol.Limits;
import io.minidote.doors.redis.statistics.ClientInfo;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/// The subscriptions of one client. Runs on the connection's event loop.
public final class ClientSubscriptions {

    public enum Kind {
        CHANNELS(""),
        PATTERNS("p"),
        SHARDS("s");

        /// Of the commands and their replies.
        private final String prefix;

        Kind(String prefix) {
            this.prefix = prefix;
        }
    }

    /// The approximate memory of a subscription, without its name.
    private static final int EACH = 200;

    private final Subscriptions all;
    private final Subscriptions.Subscriber subscriber;
    private final ClientInfo clientInfo;
    private final Limits limits;
    private final SequencedSet<Bytes> channels = new LinkedHashSet<>();
    private final SequencedSet<Bytes> patterns = new LinkedHashSet<>();
    private final SequencedSet<Bytes> shards = new LinkedHashSet<>();
    private long bytes;

    public ClientSubscriptions(
            Subscriptions all,
            Subscriptions.Subscriber subscriber,
            ClientInfo clientInfo,
            Limits limits) {
        this.all = all;
        this.subscriber = subscriber;
        this.clientInfo = clientInfo;
        this.limits = limits;
    }

    /// The approximate memory of all subscriptions.
    public long weight() {
        return bytes + (long) EACH * size();
    }

    /// Whether the client still has a subscription for a message.
    public boolean covers(Subscriptions.Message message) {
        return message.pattern().isPresent()
                ? patterns.contains(message.pattern().get())
                : channels.contains(message.channel()) || shards.contains(message.channel());
    }

    public int size() {
        return channels.size() + patterns.size() + shards.size();
    }

    /// SUBSCRIBE and its like.
    public Answer subscribe(Kind kind, Request request) {
        if (bytes + request.weight() > limits.query()) {
            return Answer.error(
                    "what a connection subscribes to takes at most %d bytes (limit.query)"
                            .formatted(limits.query()));
        }
        var asked = request.from(1);
        if (kind == Kind.PATTERNS
                && asked.stream().anyMatch(each -> each.length() > Glob.LONGEST)) {
            return Errors.PATTERN_TOO_LONG;
        }
        return new Answer.Several(asked.stream().map(name -> subscribe(kind, name)).toList());
    }

    /// UNSUBSCRIBE and its like: from the given names, or from all.
    public Answer unsubscribe(Kind kind, Request request) {
        var asked = request.size() == 1 ? List.copyOf(names(kind)) : request.from(1);
        return new Answer.Several(
                asked.isEmpty()
                        ? List.of(told(kind, "unsubscribe", Answer.NIL))
                        : asked.stream().map(name -> unsubscribe(kind, name)).toList());
    }

    public List<Bytes> list(Kind kind) {
        return List.copyOf(names(kind));
    }

    /// Subscribes without a reply, for a session that comes from another node.
    public void resume(Kind kind, List<Bytes> names) {
        names.forEach(name -> subscribe(kind, name));
    }

    public void end() {
        for (var kind : Kind.values()) {
            List.copyOf(names(kind)).forEach(name -> unsubscribe(kind, name));
        }
    }

    private SequencedSet<Bytes> names(Kind kind) {
        return switch (kind) {
            case CHANNELS -> channels;
            case PATTERNS -> patterns;
            case SHARDS -> shards;
        };
    }

    private Answer subscribe(Kind kind, Bytes name) {
        if (names(kind).add(name)) {
            bytes += name.weight();
            switch (kind) {
                case CHANNELS -> all.subscribe(name, subscriber);
                case PATTERNS -> all.subscribePattern(name, subscriber);
                case SHARDS -> all.subscribe(Subscriptions.shard(name), subscriber);
            }
        }
        return told(kind, "subscribe", new Answer.Bulk(name));
    }

    private Answer unsubscribe(Kind kind, Bytes name) {
        if (names(kind).remove(name)) {
            bytes -= name.weight();
            switch (kind) {
                case CHANNELS -> all.unsubscribe(name, subscriber);
                case PATTERNS -> all.unsubscribePattern(name, subscriber);
                case SHARDS -> all.unsubscribe(Subscriptions.shard(name), subscriber);
            }
        }
        return told(kind, "unsubscribe", new Answer.Bulk(name));
    }

    /// Updates the counts that lists of clients show, and makes the reply for one name.
    private Answer told(Kind kind, String verb, Answer name) {
        clientInfo.channels = channels.size();
        clientInfo.patterns = patterns.size();
        clientInfo.shards = shards.size();
        var count = kind == Kind.SHARDS ? shards.size() : channels.size() + patterns.size();
        return new Answer.Push(
                List.of(Answer.bulk(kind.prefix + verb), name, Answer.number(count)));
    }
}
