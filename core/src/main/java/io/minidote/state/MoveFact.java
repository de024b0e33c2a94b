package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import java.util.Comparator;
import java.util.List;

/// A step of a move to another database: an element of the set from which [Move] is derived.
///
/// @param attempt rises with each attempt; the importer chooses it for both databases
/// @param id names the pair of databases
/// @param by the event that has added it
/// @param words for [Phase#HELD] and [Phase#MOVED] the new shards; for [Phase#ARRIVED] the names of
///   the old shards and replicas, and the [cuts][Move#cut] of the forgotten ones
public record MoveFact(long attempt, String id, Phase phase, Dot by, List<String> words) {

    /// The last fact counts.
    static final Comparator<MoveFact> ORDER =
            Comparator.comparing((MoveFact fact) -> fact.phase == Phase.MOVED)
                    .thenComparingLong(MoveFact::attempt)
                    .thenComparing(MoveFact::id)
                    .thenComparing(MoveFact::phase)
                    .thenComparing(MoveFact::by);

    private static final List<Phase> PHASES = List.of(Phase.values());

    /// Their order decides between the facts of one attempt, and is stored.
    public enum Phase {
        /// Not a step: its issuer has seen the fact that `words` names, and acts on it.
        CONFIRMED,
        /// The old database serves. The confirmations show that all members are reachable.
        PREPARED,
        /// The old database lets writes wait.
        HELD,
        /// The new database takes the data, and serves no client.
        FILLING,
        /// The new database has all data, and takes no more.
        SEALED,
        /// The database serves as if the attempt had not been made.
        CANCELLED,
        /// The new database serves.
        ARRIVED,
        /// The old database redirects all clients, for ever.
        MOVED,
        /// Not a step: the node that `id` names refuses writes, as after the switch back to Redis.
        /// Only that node acts on it.
        READ_ONLY,
        /// Not a step: that node takes writes again.
        WRITABLE
    }

    public MoveFact {
        words = List.copyOf(words);
    }

    /// The confirmation of this fact.
    public MoveFact confirmed(Dot first) {
        return new MoveFact(attempt, "", Phase.CONFIRMED, first, List.of(by.toString()));
    }

    /// Whether it is about one node, and belongs to no attempt of a move.
    boolean isOfNode() {
        return phase == Phase.READ_ONLY || phase == Phase.WRITABLE;
    }

    boolean confirms(MoveFact other) {
        return phase == Phase.CONFIRMED && words.equals(List.of(other.by.toString()));
    }

    public Bytes write() {
        var out = new CausalWriter();
        out.writeVarint(attempt);
        out.writeBytes(Bytes.of(id));
        out.writeVarint(PHASES.indexOf(phase));
        out.writeDot(by);
        out.writeAll(words, word -> out.writeBytes(Bytes.of(word)));
        return out.toBytes();
    }

    static Decoded<MoveFact> read(Bytes element) {
        return Decoded.of(new CausalReader(element), MoveFact::read);
    }

    private static MoveFact read(CausalReader in) {
        var attempt = in.readVarint();
        var id = in.readBytes().text();
        var phase = PHASES.get((int) in.readVarint(PHASES.size() - 1L, "a phase"));
        var by = in.readDot();
        var words = in.readAll("words", () -> in.readBytes().text());
        return new MoveFact(attempt, id, phase, by, words);
    }
}
