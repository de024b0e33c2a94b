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
import java.util.function.Function;
import java.util.function.Supplier;

/// The subscriptions of one client. Runs on the connection's event loop.
public final class ClientSubscriptions {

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

    /// SUBSCRIBE
    public Answer subscribeChannels(Request request) {
        return begin(request, this::subscribe);
    }

    /// PSUBSCRIBE
    public Answer subscribePatterns(Request request) {
        return isTooLong(request) && admit(request) == Answer.OK
                ? Errors.PATTERN_TOO_LONG
                : begin(request, this::subscribePattern);
    }

    /// SSUBSCRIBE
    public Answer subscribeShards(Request request) {
        return begin(request, this::subscribeShard);
    }

    /// UNSUBSCRIBE: from the given channels, or from all.
    public Answer unsubscribeChannels(Request request) {
        return end(request, this::unsubscribe, this::unsubscribe);
    }

    /// PUNSUBSCRIBE
    public Answer unsubscribePatterns(Request request) {
        return end(request, this::unsubscribePattern, this::unsubscribePatterns);
    }

    /// SUNSUBSCRIBE
    public Answer unsubscribeShards(Request request) {
        return end(request, this::unsubscribeShard, this::unsubscribeShards);
    }

    private static boolean isTooLong(Request request) {
        return request.from(1).stream().anyMatch(pattern -> pattern.length() > Glob.LONGEST);
    }

    private Answer begin(Request request, Function<Bytes, Answer> subscribe) {
        var admitted = admit(request);
        return admitted == Answer.OK
                ? told(request.from(1).stream().map(subscribe).toList())
                : admitted;
    }

    private Answer end(
            Request request, Function<Bytes, Answer> unsubscribe, Supplier<List<Answer>> all) {
        return told(
                request.size() == 1
                        ? all.get()
                        : request.from(1).stream().map(unsubscribe).toList());
    }

    private Answer told(List<Answer> answers) {
        tell();
        return new Answer.Several(answers);
    }

    private void tell() {
        clientInfo.channels = channels.size();
        clientInfo.patterns = patterns.size();
        clientInfo.shards = shards.size();
    }

    /// OK, or an error if the client's subscriptions would take too much memory.
    private Answer admit(Request request) {
        return bytes + request.weight() > limits.query()
                ? Answer.error(
                        "what a connection subscribes to takes at most %d bytes (limit.query)"
                                .formatted(limits.query()))
                : Answer.OK;
    }

    private Answer subscribe(Bytes channel) {
        if (channels.add(channel)) {
            bytes += channel.weight();
            all.subscribe(channel, subscriber);
        }
        return told("subscribe", new Answer.Bulk(channel));
    }

    private Answer subscribePattern(Bytes pattern) {
        if (patterns.add(pattern)) {
            bytes += pattern.weight();
            all.subscribePattern(pattern, subscriber);
        }
        return told("psubscribe", new Answer.Bulk(pattern));
    }

    private Answer subscribeShard(Bytes channel) {
        if (shards.add(channel)) {
            bytes += channel.weight();
            all.subscribe(Subscriptions.shard(channel), subscriber);
        }
        return toldOfShards("ssubscribe", new Answer.Bulk(channel));
    }

    private Answer unsubscribeShard(Bytes channel) {
        if (shards.remove(channel)) {
            bytes -= channel.weight();
            all.unsubscribe(Subscriptions.shard(channel), subscriber);
        }
        return toldOfShards("sunsubscribe", new Answer.Bulk(channel));
    }

    private List<Answer> unsubscribeShards() {
        return shards.isEmpty()
                ? List.of(toldOfShards("sunsubscribe", Answer.NIL))
                : List.copyOf(shards).stream().map(this::unsubscribeShard).toList();
    }

    private Answer unsubscribe(Bytes channel) {
        if (channels.remove(channel)) {
            bytes -= channel.weight();
            all.unsubscribe(channel, subscriber);
        }
        return told("unsubscribe", new Answer.Bulk(channel));
    }

    private Answer unsubscribePattern(Bytes pattern) {
        if (patterns.remove(pattern)) {
            bytes -= pattern.weight();
            all.unsubscribePattern(pattern, subscriber);
        }
        return told("punsubscribe", new Answer.Bulk(pattern));
    }

    /// Unsubscribes from all channels.
    private List<Answer> unsubscribe() {
        return channels.isEmpty()
                ? List.of(told("unsubscribe", Answer.NIL))
                : List.copyOf(channels).stream().map(this::unsubscribe).toList();
    }

    /// Unsubscribes from all patterns.
    private List<Answer> unsubscribePatterns() {
        return patterns.isEmpty()
                ? List.of(told("punsubscribe", Answer.NIL))
                : List.copyOf(patterns).stream().map(this::unsubscribePattern).toList();
    }

    public void end() {
        if (size() > 0) {
            var _ = unsubscribe();
            var _ = unsubscribePatterns();
            var _ = unsubscribeShards();
            tell();
        }
    }

    private Answer told(String what, Answer name) {
        var count = channels.size() + patterns.size();
        return new Answer.Push(List.of(Answer.bulk(what), name, Answer.number(count)));
    }

    private Answer toldOfShards(String what, Answer name) {
        return new Answer.Push(List.of(Answer.bulk(what), name, Answer.number(shards.size())));
    }
}
