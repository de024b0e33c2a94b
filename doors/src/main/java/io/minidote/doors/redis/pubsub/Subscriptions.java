package io.minidote.doors.redis.pubsub;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.broadcast.Topic;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Glob;
import io.minidote.doors.redis.statistics.KeyUse;
import io.minidote.doors.users.Access;
import io.minidote.eviction.EvictedKeys;
import io.minidote.replica.ReplicaAccess;
import io.minidote.transaction.Announcement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// The subscriptions of a door's connections, and the number of subscribers at the doors of other
/// members. From any thread.
public final class Subscriptions {

    /// The doors whose clients are counted.
    public enum Where {
        HERE,
        EVERYWHERE
    }

    private record Delivery(Subscriber to, Message message) {}

    /// The subscribers of one pattern.
    private record Listeners(Glob glob, Set<Subscriber> subscribers) {}

    /// The prefix of sharded channels. They are ordinary channels, because every replica has all of
    /// them, but no pattern matches them.
    private static final Bytes SHARD = Bytes.of("__shard__:");

    private final Map<Bytes, Set<Subscriber>> channels = new ConcurrentHashMap<>();
    private final Map<Bytes, Listeners> patterns = new ConcurrentHashMap<>();

    /// The number of subscribers of one pattern at other members.
    private record Others(Glob glob, int clients) {}

    private final Map<Bytes, Integer> channelsElsewhere = new ConcurrentHashMap<>();
    private final Map<Bytes, Others> patternsElsewhere = new ConcurrentHashMap<>();

    /// The connections of other shards' nodes, which get every message that is published in this
    /// shard.
    private final Map<Object, Consumer<Announcement>> relays = new ConcurrentHashMap<>();

    private final ReplicaAccess replica;
    private final LatestMessages latest;

    public Subscriptions(ReplicaAccess replica) {
        this.replica = replica;
        latest = new LatestMessages(replica);
        replica.listen(this::published);
        replica.listenForSubscribers(this::changed);
    }

    public LatestMessages latest() {
        return latest;
    }

    /// The internal name of a sharded channel.
    public static Bytes shard(Bytes channel) {
        return ByteWriter.joined(SHARD, channel);
    }

    /// The name of a channel for clients.
    private static Bytes shown(Bytes channel) {
        return isShard(channel) ? channel.slice(SHARD.length(), channel.length()) : channel;
    }

    private static boolean isShard(Bytes channel) {
        return channel.startsWith(SHARD);
    }

    /// Updates the number of subscribers at other members by a difference.
    private void changed(Topic topic, int by) {
        var name = topic.name();
        if (by == 0) {
            return;
        }
        if (topic.isPattern()) {
            patternsElsewhere.compute(
                    name,
                    (_, before) -> {
                        var clients = (before == null ? 0 : before.clients()) + by;
                        var glob = before == null ? Glob.exact(name) : before.glob();
                        return clients == 0 ? null : new Others(glob, clients);
                    });
        } else {
            channelsElsewhere.merge(
                    name, by, (before, more) -> before + more == 0 ? null : before + more);
        }
    }

    private void tell(boolean isPattern, Bytes name, Set<Subscriber> subscribers) {
        replica.subscribed(new Topic(isPattern, name), subscribers.size());
    }

    /// A message in a channel, for one subscriber.
    ///
    /// @param pattern the pattern of the subscription; empty if it names the channel
    /// @param key the key of a keyspace notification
    public record Message(
            Bytes channel,
            Optional<Bytes> pattern,
            Optional<Bytes> key,
            Answer answer,
            long bytes) {

        /// The rights that a client needs to receive it.
        public Access access() {
            return new Access() {
                @Override
                public String command() {
                    return pattern.isPresent() ? "psubscribe" : "subscribe";
                }

                @Override
                public List<KeyUse> keys() {
                    return List.of();
                }

                @Override
                public List<ChannelUse> channels() {
                    return List.of(new ChannelUse(pattern.orElse(channel), pattern.isPresent()));
                }
            };
        }
    }

    /// Receives messages; must not block.
    @FunctionalInterface
    public interface Subscriber {
        void hear(Message message);
    }

    void subscribe(Bytes channel, Subscriber subscriber) {
        channels.compute(
                channel,
                (_, before) -> {
                    var subscribers =
                            before == null ? ConcurrentHashMap.<Subscriber>newKeySet() : before;
                    subscribers.add(subscriber);
                    tell(false, channel, subscribers);
                    return subscribers;
                });
    }

    void unsubscribe(Bytes channel, Subscriber subscriber) {
        channels.computeIfPresent(
                channel,
                (_, subscribers) -> {
                    subscribers.remove(subscriber);
                    tell(false, channel, subscribers);
                    return subscribers.isEmpty() ? null : subscribers;
                });
    }

    void subscribePattern(Bytes pattern, Subscriber subscriber) {
        patterns.compute(
                pattern,
                (_, before) -> {
                    var listeners =
                            before == null
                                    ? new Listeners(
                                            Glob.exact(pattern), ConcurrentHashMap.newKeySet())
                                    : before;
                    listeners.subscribers().add(subscriber);
                    tell(true, pattern, listeners.subscribers());
                    return listeners;
                });
    }

    void unsubscribePattern(Bytes pattern, Subscriber subscriber) {
        patterns.computeIfPresent(
                pattern,
                (_, listeners) -> {
                    listeners.subscribers().remove(subscriber);
                    tell(true, pattern, listeners.subscribers());
                    return listeners.subscribers().isEmpty() ? null : listeners;
                });
    }

    /// Passes the messages of PUBLISH in this shard to a connection.
    ///
    /// @return false if it gets them already
    public boolean beginRelay(Object connection, Consumer<Announcement> relay) {
        return relays.putIfAbsent(connection, relay) == null;
    }

    public void endRelay(Object connection) {
        relays.remove(connection);
    }

    private void published(Announcement message) {
        if (message.channel().equals(EvictedKeys.CHANNEL)) {
            return;
        }
        latest.noteUpdate();
        announce(message);
        if (!relays.isEmpty() && !isShard(message.channel())) {
            relays.values().forEach(relay -> relay.accept(message));
        }
    }

    /// Delivers a message to all subscribers at this door.
    public void announce(Announcement message) {
        if (isEmpty() || message.channel().equals(EvictedKeys.CHANNEL)) {
            return;
        }
        announce(message, Optional.empty());
    }

    /// The same for a keyspace notification, which only reaches subscribers that may read the key.
    ///
    /// All subscribers are determined before the first one receives the message. It may subscribe
    /// to a pattern at once, and would otherwise receive the message again.
    void announce(Announcement message, Optional<Bytes> key) {
        deliveries(message, key).forEach(each -> each.to().hear(each.message()));
    }

    private List<Delivery> deliveries(Announcement message, Optional<Bytes> key) {
        var deliveries = new ArrayList<Delivery>();
        var bytes = 64 + message.channel().weight() + message.text().weight();
        var subscribers = channels.getOrDefault(message.channel(), Set.of());
        if (!subscribers.isEmpty()) {
            var channel = message.channel();
            var kind = isShard(channel) ? "smessage" : "message";
            var answer = push(kind, shown(channel), message.text());
            var heard = new Message(shown(channel), Optional.empty(), key, answer, bytes);
            subscribers.forEach(each -> deliveries.add(new Delivery(each, heard)));
        }
        if (patterns.isEmpty() || isShard(message.channel())) {
            return deliveries;
        }
        patterns.forEach((pattern, listeners) -> {
            if (listeners.glob().matches(message.channel())) {
                var answer = push("pmessage", pattern, message.channel(), message.text());
                var heard =
                        new Message(
                                message.channel(),
                                Optional.of(pattern),
                                key,
                                answer,
                                bytes + pattern.weight());
                listeners.subscribers().forEach(each -> deliveries.add(new Delivery(each, heard)));
            }
        });
        return deliveries;
    }

    private static Answer push(String kind, Bytes... words) {
        var all = new ArrayList<Answer>(words.length + 1);
        all.add(Answer.bulk(kind));
        for (var word : words) {
            all.add(new Answer.Bulk(word));
        }
        return new Answer.Push(all);
    }

    /// The number of deliveries of a message at all members: one for each subscriber of the
    /// channel, and one for each subscriber of a matching pattern.
    public int audience(Bytes channel) {
        var audience = subscribers(channel);
        if (patterns.isEmpty() && patternsElsewhere.isEmpty() || isShard(channel)) {
            return audience;
        }
        for (var listeners : patterns.values()) {
            audience += listeners.glob().matches(channel) ? listeners.subscribers().size() : 0;
        }
        for (var others : patternsElsewhere.values()) {
            audience += others.glob().matches(channel) ? others.clients() : 0;
        }
        return audience;
    }

    /// Whether no client of this door has a subscription.
    boolean isEmpty() {
        return channels.isEmpty() && patterns.isEmpty();
    }

    /// The number of clients of all members that have subscribed to a channel by its name.
    public int subscribers(Bytes channel) {
        return channels.getOrDefault(channel, Set.of()).size()
                + channelsElsewhere.getOrDefault(channel, 0);
    }

    /// The channels that have subscribers by name.
    public Collection<Bytes> channels(Where where) {
        var names = names(channels.keySet(), channelsElsewhere.keySet(), where);
        names.removeIf(Subscriptions::isShard);
        return names;
    }

    /// The sharded channels that have subscribers.
    public Collection<Bytes> shards() {
        return names(channels.keySet(), channelsElsewhere.keySet(), Where.EVERYWHERE).stream()
                .filter(Subscriptions::isShard)
                .map(Subscriptions::shown)
                .toList();
    }

    /// The number of different patterns with subscribers.
    public int patterns(Where where) {
        return names(patterns.keySet(), patternsElsewhere.keySet(), where).size();
    }

    private static Set<Bytes> names(Set<Bytes> here, Set<Bytes> elsewhere, Where where) {
        var names = new HashSet<>(here);
        if (where == Where.EVERYWHERE) {
            names.addAll(elsewhere);
        }
        return names;
    }
}
