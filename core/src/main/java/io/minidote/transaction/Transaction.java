package io.minidote.transaction;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Role;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The unit that replicas exchange by causal broadcast. Each replica applies it as a whole. It
/// changes objects, or the members of the cluster.
public sealed interface Transaction {

    /// Its changes of objects, in ascending order of their offsets; none if it changes the members.
    default List<Effect<?, ?, ?>> effects() {
        return List.of();
    }

    /// The id of the client's request, and the answer, if the request has an id.
    default Optional<RequestRecord> once() {
        return Optional.empty();
    }

    /// The messages that it publishes, in order.
    default List<Announcement> announced() {
        return List.of();
    }

    default Sections sections() {
        return Sections.ONE;
    }

    /// The format level that its effects need.
    default int level() {
        return effects().stream().mapToInt(Effect::level).max().orElse(0);
    }

    /// The same transaction with the effects that `which` accepts, and without messages.
    default Transaction only(Predicate<Effect<?, ?, ?>> which) {
        var kept = effects().stream().filter(which).toList();
        return switch (this) {
            case Changes(_, var once, _, var sections) ->
                    new Changes(kept, once, List.of(), sections);
            case Reissued(var of, var upTo, var time, _, var once) ->
                    new Reissued(of, upTo, time, kept, once);
            case Founded _, Joined _, Forgotten _, Destroyed _, Ceased _, Retired _, Assembled _ ->
                    this;
        };
    }

    /// Adds a word to a set that the replicas keep for themselves.
    static Transaction adding(
            Key<GrowOnlySet, GrowOnlySet.Operation, GrowOnlySet.Operation> key, String word) {
        var add = new GrowOnlySet.Operation.Add(List.of(Bytes.of(word)));
        return new Changes(List.of(new Effect<>(0, key, add)));
    }

    /// Changes of objects, in ascending order of their offsets. There may be none, if only the
    /// answer to a request or messages are replicated.
    record Changes(
            List<Effect<?, ?, ?>> effects,
            Optional<RequestRecord> once,
            List<Announcement> announced,
            Sections sections)
            implements Transaction {
        public Changes {
            effects = List.copyOf(effects);
            announced = List.copyOf(announced);
        }

        public Changes(
                List<Effect<?, ?, ?>> effects,
                Optional<RequestRecord> once,
                List<Announcement> announced) {
            this(effects, once, announced, Sections.ONE);
        }

        public Changes(List<Effect<?, ?, ?>> effects, Optional<RequestRecord> once) {
            this(effects, once, List.of());
        }

        public Changes(List<Effect<?, ?, ?>> effects) {
            this(effects, Optional.empty());
        }
    }

    /// Changes that are too long for one frame. The transactions before this one have stored their
    /// bytes.
    ///
    /// @param parts the number of these transactions; 0 discards the parts that a crash has left
    record Assembled(int parts) implements Transaction {}

    /// The first transaction of a cluster. Its origin is the first member.
    ///
    /// @param cluster its random name, never 0
    record Founded(long cluster) implements Transaction {}

    /// `replica` is a member, and counts for stability, from the delivery of this on.
    ///
    /// @param brings its clock, empty for a fresh disk
    record Joined(ReplicaId replica, VectorClock brings, Role role) implements Transaction {
        public Joined(ReplicaId replica, VectorClock brings) {
            this(replica, brings, Role.HUB);
        }
    }

    /// Begins the forgetting of `replica`, which leaves or is lost. A replica that delivers this
    /// accepts nothing more from it.
    record Forgotten(ReplicaId replica) implements Transaction {}

    /// States that the disk of a forgotten replica is destroyed: updates that only it had can't
    /// return.
    record Destroyed(ReplicaId replica) implements Transaction {}

    /// The origin accepts nothing more from these leaving replicas. It has the events of each up to
    /// the counter.
    record Ceased(NavigableMap<ReplicaId, Long> upTo) implements Transaction {
        public Ceased {
            upTo = Collections.unmodifiableNavigableMap(new TreeMap<>(upTo));
        }
    }

    /// Ends the forgetting of `replica`: every member has its first `at` events, and none will ever
    /// have more.
    record Retired(ReplicaId replica, long at) implements Transaction {}

    /// An update that only a forgotten replica had, reissued by its successor. If the successor is
    /// forgotten, too, and the update is reissued again, it still names the first replica.
    ///
    /// @param of the forgotten replica
    /// @param upTo the last counter of the original transaction
    /// @param time the commit time of the original
    record Reissued(
            ReplicaId of,
            long upTo,
            HybridTime time,
            List<Effect<?, ?, ?>> effects,
            Optional<RequestRecord> once)
            implements Transaction {
        public Reissued {
            effects = List.copyOf(effects);
        }
    }
}
