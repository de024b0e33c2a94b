package io.minidote.migration.move;

import io.minidote.client.Reply;
import io.minidote.shard.Shard;
import io.minidote.shard.Slots;
import io.minidote.state.Move;
import io.minidote.state.MoveFact.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// The old or the new database: one member of each shard, in the order of their slots. Its requests
/// go to all members at once.
record Database(List<Shard> shards, List<Member> members) implements AutoCloseable {

    /// One request for confirmations waits this long at most.
    private static final Duration ONE_WAIT = Duration.ofSeconds(1);

    /// The named node stands for its shard; the others are reached at the addresses of its map.
    ///
    /// @param role `old` or `new`
    static Database find(Access access, String role) throws Stopped {
        Fields state;
        try (var named = new Member(access, "the %s database".formatted(role))) {
            state = Fields.of(named.call(Member.MOVE, "STATE"));
        }
        var own = state.text("shard");
        var shards =
                own.isEmpty()
                        ? List.of(
                                new Shard("all", access.host(), access.port(), 0, Slots.COUNT - 1))
                        : Move.shards(state.texts("map"));
        var members = new ArrayList<Member>();
        for (var shard : shards) {
            var isNamed = own.isEmpty() || own.equals(shard.name());
            var at = isNamed ? access : access.at(shard.host(), shard.port());
            var part = own.isEmpty() ? "database" : "shard " + shard.name();
            members.add(
                    new Member(
                            at, "the %s %s at %s:%d".formatted(role, part, at.host(), at.port())));
        }
        return new Database(shards, members);
    }

    /// Only the shards of these indexes.
    Database part(int from, int to) {
        return new Database(shards.subList(from, to), members.subList(from, to));
    }

    Database only(IntPredicate index) {
        var indexes = IntStream.range(0, size()).filter(index).boxed().toList();
        return new Database(
                indexes.stream().map(shards::get).toList(),
                indexes.stream().map(members::get).toList());
    }

    /// The addresses to which clients are sent.
    List<String> addresses() {
        return shards.stream()
                .map(shard ->
                        shard.address()
                                .toLowerCase(Locale.ROOT)
                                .replaceFirst("^localhost:", "127.0.0.1:"))
                .toList();
    }

    int size() {
        return members.size();
    }

    List<Reply> call(List<String> words) throws Stopped {
        for (var member : members) {
            member.send(words);
        }
        var replies = new ArrayList<Reply>();
        for (var member : members) {
            replies.add(member.receive());
        }
        return replies;
    }

    List<Fields> states() throws Stopped {
        return states(Duration.ZERO);
    }

    private List<Fields> states(Duration wait) throws Stopped {
        var states =
                call(List.of(Member.MOVE, "STATE", Long.toString(wait.toMillis()))).stream()
                        .map(Fields::of)
                        .toList();
        for (var i = 0; i < size(); i++) {
            var shard = states.get(i);
            var isAll = shards.get(i).last() - shards.get(i).first() == Slots.COUNT - 1;
            if (!isAll && !shard.text("shard").equals(shards.get(i).name())) {
                throw new Stopped(
                        "from this machine, the address of %s leads to another server"
                                .formatted(members.get(i)));
            }
        }
        return states;
    }

    void step(Phase phase, long attempt, String id, List<String> words) throws Stopped {
        var request =
                new ArrayList<>(
                        List.of(Member.MOVE, "STEP", phase.name(), Long.toString(attempt), id));
        request.addAll(words);
        var _ = call(request);
    }

    /// Waits until every member of every shard has confirmed a step.
    void awaitAll(Phase phase, long attempt, String id, Deadline deadline) throws Stopped {
        await(phase, attempt, id, deadline, state -> state.texts("missing").isEmpty());
    }

    /// Waits until a condition holds in every shard.
    void await(Phase phase, long attempt, String id, Deadline deadline, Predicate<Fields> condition)
            throws Stopped {
        var wait = Duration.ZERO;
        while (true) {
            var states = states(wait);
            var missing = new ArrayList<String>();
            for (var i = 0; i < size(); i++) {
                var state = states.get(i);
                if (!state.is(id, phase) || state.number("attempt") != attempt) {
                    throw new Stopped(
                            "another minidote import has changed the move at " + members.get(i));
                }
                if (!condition.test(state)) {
                    missing.add(
                            String.join(" and ", state.texts("missing")) + " of " + members.get(i));
                }
            }
            if (missing.isEmpty()) {
                return;
            }
            // The names must arrive before the connection gives up.
            wait = deadline.left().multipliedBy(3).dividedBy(4);
            wait = wait.compareTo(ONE_WAIT) < 0 ? wait : ONE_WAIT;
            if (wait.compareTo(deadline.length().dividedBy(10)) < 0 && !wait.equals(ONE_WAIT)) {
                throw new Stopped(
                        "no answer within %s from the member %s"
                                .formatted(deadline, String.join(", nor from ", missing)));
            }
        }
    }

    @Override
    public void close() {
        members.forEach(Member::close);
    }
}
