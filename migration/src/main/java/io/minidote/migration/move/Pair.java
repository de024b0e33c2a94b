package io.minidote.migration.move;

import io.minidote.base.Fingerprint;
import io.minidote.migration.load.ServerClock;
import io.minidote.state.MoveFact.Phase;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The two databases of a move.
///
/// The first new shard decides. Each attempt begins there, which stops all earlier attempts. Its
/// [Phase#ARRIVED] is the point of no return: before it the old database may take writes again,
/// after it never.
///
/// @param id follows from the identities of all clusters, so the same command finds the same move
record Pair(Database from, Database to, String id) implements AutoCloseable {

    /// The largest difference between the clocks of an old and a new shard at the switch.
    private static final Duration SKEW = Duration.ofSeconds(5);

    static Pair find(Access source, Access target) throws Stopped {
        try (var from = Database.find(source, "old");
                var to = Database.find(target, "new")) {
            requireDistinct(from, to);
            var clusters =
                    Stream.concat(from.states().stream(), to.states().stream())
                            .map(state -> state.number("cluster"))
                            .toList();
            if (clusters.stream().distinct().count() < clusters.size()) {
                throw new Stopped("the source and --at lead to the same database");
            }
            var print = new Fingerprint();
            clusters.forEach(cluster -> print.add(cluster.toString()));
            return new Pair(from, to, HexFormat.of().formatHex(print.finish().toArray(), 0, 8));
        }
    }

    /// A shared address leads the importer to the wrong database. With one shard each it uses no
    /// map.
    private static void requireDistinct(Database from, Database to) throws Stopped {
        var shared = from.addresses().stream().filter(to.addresses()::contains).toList();
        if (!shared.isEmpty() && from.size() + to.size() > 2) {
            var orSame =
                    from.shards().equals(to.shards())
                            ? ", or the source and --at lead to the same database"
                            : "";
            throw new Stopped(
                    "the old and the new shard.map overlap at %s%s. The new database needs other addresses, which minidote init --from OLD chooses"
                            .formatted(String.join(", ", shared), orSame));
        }
    }

    List<Member> members() {
        return Stream.concat(from.members().stream(), to.members().stream()).toList();
    }

    /// Reports the waits for overloaded members.
    void reportTo(Consumer<String> note) {
        members().forEach(member -> member.reportTo(note));
    }

    /// Whether the switch has passed the point of no return.
    boolean hasArrived() throws Stopped {
        return to.states().stream().anyMatch(state -> state.is(id, Phase.ARRIVED));
    }

    /// Whether the switch is complete.
    boolean hasMoved() throws Stopped {
        return from.states().stream().allMatch(state -> state.is(id, Phase.MOVED));
    }

    /// Checks that the old database can move, and that the new one can take it.
    ///
    /// @param flush whether the new one may have other data
    void check(boolean flush) throws Stopped {
        var sources = from.states();
        for (var i = 0; i < sources.size(); i++) {
            var state = sources.get(i);
            if (List.of(Phase.FILLING, Phase.SEALED, Phase.MOVED).contains(state.phase())
                    || state.phase() == Phase.HELD && !state.is(id, Phase.HELD)) {
                throw inOtherMove(from.members().get(i), state);
            }
        }
        var used = sources.stream().mapToLong(state -> state.number("used")).max().orElse(0);
        var targets = to.states();
        for (var i = 0; i < targets.size(); i++) {
            var state = targets.get(i);
            var member = to.members().get(i);
            if (state.phase() == Phase.HELD || state.phase() == Phase.MOVED) {
                throw inOtherMove(member, state);
            }
            if (state.number("databases") < used) {
                throw new Stopped(
                        "the old database has keys in database %d, but %s has the setting databases = %d"
                                .formatted(used - 1, member, state.number("databases")));
            }
            var isFilling = state.phase() == Phase.FILLING || state.phase() == Phase.SEALED;
            if (!flush
                    && !state.is(id, Phase.FILLING, Phase.SEALED)
                    && (isFilling || state.number("keys") > 0)) {
                throw new Stopped(
                        member
                                + " has keys, functions or another move: --follow --flush deletes them");
            }
        }
    }

    /// An old shard whose clock is ahead hides living keys from the move, and a new one would
    /// remove them after the switch.
    void requireEqualClocks() throws Stopped {
        var asked = Instant.now();
        var members = members();
        var clocks = new ArrayList<ServerClock>();
        for (var database : List.of(from, to)) {
            database.call(List.of("TIME")).forEach(time -> clocks.add(ServerClock.of(asked, time)));
        }
        for (var i = 0; i < clocks.size(); i++) {
            var name = members.get(i).toString();
            var fault = clocks.get(i).fault(name);
            for (var j = 0; fault.isEmpty() && j < clocks.size(); j++) {
                if (i < from.size() != j < from.size()) {
                    fault =
                            clocks.get(i)
                                    .fault(name, clocks.get(j), members.get(j).toString(), SKEW);
                }
            }
            if (fault.isPresent()) {
                throw new Stopped(fault.get());
            }
        }
    }

    /// The words of [Phase#ARRIVED].
    List<String> formerNames() throws Stopped {
        return from.states().stream().flatMap(it -> it.texts("names").stream()).toList();
    }

    private static Stopped inOtherMove(Member member, Fields state) {
        return new Stopped(
                member
                        + (state.phase() == Phase.MOVED
                                ? " has moved to another database, and serves no data any more"
                                : " takes part in another move: finish or abandon that first"));
    }

    /// Begins an attempt at the new database.
    ///
    /// @return its number
    long claim(Deadline deadline) throws Stopped {
        return claim(to, Math.max(highest(from), highest(to)) + 1, id, deadline);
    }

    static long highest(Database database) throws Stopped {
        return database.states().stream().mapToLong(it -> it.number("highest")).max().orElse(0);
    }

    static long claim(Database to, long attempt, String id, Deadline deadline) throws Stopped {
        for (var part : List.of(to.part(0, 1), to.part(1, to.size()))) {
            part.step(Phase.FILLING, attempt, id, List.of());
            part.await(Phase.FILLING, attempt, id, deadline, state -> state.number("leads") == 1);
        }
        return attempt;
    }

    @Override
    public void close() {
        from.close();
        to.close();
    }
}
