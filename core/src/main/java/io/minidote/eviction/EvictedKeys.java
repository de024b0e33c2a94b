package io.minidote.eviction;

import io.minidote.base.Bytes;
import io.minidote.state.Location;
import io.minidote.transaction.Announcement;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The message by which a transaction names the keys that it evicts.
///
/// Its text is a list of words, each behind a length of four bytes: the sender, its policy, and
/// then the bucket and name of each key.
public final class EvictedKeys {

    /// Clients neither receive nor publish messages in this channel.
    public static final Bytes CHANNEL = Bytes.of("__minidote__:evicted");

    private EvictedKeys() {}

    public static Announcement announce(String sender, EvictionPolicy policy, List<Location> keys) {
        var words = new ArrayList<>(List.of(Bytes.of(sender), Bytes.of(policy.toString())));
        for (var key : keys) {
            words.add(key.bucket());
            words.add(key.key());
        }
        return announce(words);
    }

    /// The same message with some of its keys; empty if none is left.
    public static Optional<Announcement> only(Announcement message, Predicate<Location> keeps) {
        var keys = read(message).stream().filter(keeps).toList();
        if (keys.isEmpty()) {
            return Optional.empty();
        }
        var words = new ArrayList<>(words(message).subList(0, 2));
        keys.forEach(key -> words.addAll(List.of(key.bucket(), key.key())));
        return Optional.of(announce(words));
    }

    private static Announcement announce(List<Bytes> words) {
        var text = ByteBuffer.allocate(words.stream().mapToInt(word -> 4 + word.length()).sum());
        words.forEach(word -> text.putInt(word.length()).put(word.toArray()));
        return new Announcement(CHANNEL, Bytes.owning(text.array()));
    }

    /// The keys that a message names; none if it is of another channel, or malformed.
    public static List<Location> read(Announcement message) {
        var words = words(message);
        var keys = new ArrayList<Location>();
        for (var i = 2; i + 1 < words.size(); i += 2) {
            keys.add(new Location(words.get(i), words.get(i + 1)));
        }
        return keys;
    }

    /// Whether the sender evicts only keys that expire.
    public static boolean onlyExpiring(Announcement message) {
        return policy(message).map(EvictionPolicy::onlyExpiring).orElse(true);
    }

    /// The policy of the sender; empty if it is unknown here.
    public static Optional<EvictionPolicy> policy(Announcement message) {
        return words(message).stream()
                .skip(1)
                .findFirst()
                .flatMap(name -> EvictionPolicy.of(name.text()));
    }

    private static List<Bytes> words(Announcement message) {
        if (!message.channel().equals(CHANNEL)) {
            return List.of();
        }
        var text = ByteBuffer.wrap(message.text().toArray());
        var words = new ArrayList<Bytes>();
        while (text.remaining() >= 4) {
            var length = text.getInt();
            if (length < 0 || length > text.remaining()) {
                return List.of();
            }
            var word = new byte[length];
            text.get(word);
            words.add(Bytes.owning(word));
        }
        return words;
    }
}
