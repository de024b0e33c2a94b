package io.minidote.codec;

import io.minidote.base.Decoded;
import io.minidote.clock.VectorClock;
import io.minidote.shard.ShardMap;
import io.minidote.shard.Slots;
import io.minidote.state.Move;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The clocks of a session at several shards, as one word: `s1:CLOCK,s2:CLOCK`.
///
/// Clients combine tokens by putting commas between them. A clock without a name belongs to the
/// shard that reads it. Without shards a token is a [ClockText].
public final class SessionToken {

    private SessionToken() {}

    /// The token for a clock of the own shard.
    public static String print(@Nullable ShardMap shards, VectorClock clock) {
        return shards == null ? ClockText.print(clock) : with(shards, "", ClockText.print(clock));
    }

    /// The parts of `token` for other shards, and `clock` for the own one.
    public static String with(ShardMap shards, String token, String clock) {
        var own = shards.own().name() + ":";
        var others =
                parts(token).stream().filter(part -> part.contains(":") && !part.startsWith(own));
        return String.join(",", Stream.concat(others, Stream.of(own + clock)).sorted().toList());
    }

    /// The clock of the own shard in a token; the empty clock if it has none.
    public static Decoded<VectorClock> parse(@Nullable ShardMap shards, String token) {
        if (shards == null) {
            return ClockText.parse(token);
        }
        var own = VectorClock.EMPTY;
        for (var part : parts(token)) {
            var colon = part.indexOf(':');
            var name = colon < 0 ? shards.own().name() : part.substring(0, colon);
            if (shards.all().stream().noneMatch(shard -> shard.name().equals(name))) {
                return new Decoded.Malformed<>(
                        token.indexOf(part), "a shard of shard.map", "'" + name + "'");
            }
            var decoded = ClockText.parse(part.substring(colon + 1));
            if (!(decoded instanceof Decoded.Value<VectorClock>(var clock))) {
                return decoded;
            }
            if (name.equals(shards.own().name())) {
                own = own.join(clock);
            }
        }
        return new Decoded.Value<>(own);
    }

    /// The same at a database that others may have moved to. It accepts their tokens, too.
    public static Decoded<VectorClock> parse(@Nullable ShardMap shards, Move move, String token) {
        var own = VectorClock.EMPTY;
        for (var part : move.hasFormer() ? parts(token) : List.of(token)) {
            var name = part.substring(0, Math.max(0, part.indexOf(':')));
            var isGone =
                    move.hadShard(name)
                            && (shards == null
                                    || shards.all().stream()
                                            .noneMatch(shard -> shard.name().equals(name)));
            var decoded = parse(shards, isGone ? part.substring(name.length() + 1) : part);
            if (!(decoded instanceof Decoded.Value<VectorClock>(var clock))) {
                return decoded;
            }
            own = own.join(move.own(clock));
            // A new shard with the name of an old one has only a part of its keys.
            if (move.hadShard(name)
                    && ClockText.parse(part.substring(name.length() + 1))
                            instanceof Decoded.Value<VectorClock>(var named)) {
                own = own.join(move.cutOff(named).map(VectorClock::upTo).orElse(VectorClock.EMPTY));
            }
        }
        return new Decoded.Value<>(own);
    }

    /// Beyond the limit, the rest is one malformed part.
    private static List<String> parts(String token) {
        return List.of(token.split(",", Slots.COUNT));
    }
}
