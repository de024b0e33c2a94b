package io.minidote.migration.move;

import io.minidote.doors.users.Users;
import io.minidote.migration.load.Capacity;
import io.minidote.shard.Shard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Carries data from the old shards to the new ones, without reading it. It keeps nothing that an
/// interruption could lose.
final class Carrier {

    static final Duration REPORT_EVERY = Duration.ofSeconds(1);

    /// Larger portions would hold up the writer of a new shard.
    private static final long LARGEST_PORTION = 4 << 20;

    /// The exchange with one old shard.
    private static final class Lane {
        String feed = "";
        long applied;
        List<String> again = new ArrayList<>();

        /// The request for a complete round; 0 if none is made.
        long ticket;

        Fields last = new Fields(Map.of());
    }

    private final Database from;
    private final Database to;

    /// All new shards, in the order of the loads of a batch.
    private final List<Shard> shards;

    private final String id;
    private final Consumer<String> note;
    private final List<Lane> lanes;
    private final String lastSlots;
    private final Set<List<String>> patterns = new HashSet<>();
    private final Capacity capacity;
    private final long most;
    private long sentBytes;

    Carrier(Pair pair, Consumer<String> note) throws Stopped {
        this(pair, pair.to(), note);
    }

    /// @param to the new shards that get their data
    Carrier(Pair pair, Database to, Consumer<String> note) throws Stopped {
        from = pair.from();
        this.to = to;
        id = pair.id();
        shards = pair.to().shards();
        this.note = note;
        lanes = from.members().stream().map(_ -> new Lane()).toList();
        lastSlots =
                shards.stream()
                        .map(Shard::last)
                        .map(String::valueOf)
                        .collect(Collectors.joining(","));
        capacity =
                to.call(Capacity.REQUEST).stream()
                        .map(Capacity::of)
                        .reduce(Capacity::least)
                        .orElseThrow();
        most = Math.min(LARGEST_PORTION, capacity.transaction() / 2);
    }

    /// Carries one batch of each old shard, and returns whether there was any.
    boolean carry() throws Stopped {
        return carry(false);
    }

    /// @param completes whether each old shard has to make a complete round
    private boolean carry(boolean completes) throws Stopped {
        try {
            return exchange(completes);
        } catch (Stopped stopped) {
            if (stopped.cause == Stopped.Cause.GAP) {
                var _ = from.call(List.of(Member.MOVE, "DROP")); // the next feeds copy everything
            }
            throw stopped;
        }
    }

    private boolean exchange(boolean completes) throws Stopped {
        for (var i = 0; i < lanes.size(); i++) {
            var lane = lanes.get(i);
            var words = new ArrayList<>(List.of(Member.MOVE, "NEXT", id, Long.toString(most)));
            words.addAll(List.of(lastSlots, lane.feed, Long.toString(lane.applied)));
            words.add(completes && lane.ticket == 0 ? "1" : "0");
            words.addAll(lane.again);
            from.members().get(i).send(words);
        }
        var loaded = new ArrayList<Lane>();
        for (var i = 0; i < lanes.size(); i++) {
            var lane = lanes.get(i);
            receive(lane, from.members().get(i));
            var loads = lane.last.texts("loads");
            var number = Long.toString(lane.last.number("number"));
            for (var j = 0; !loads.isEmpty() && j < to.size(); j++) {
                var load = loads.get(shards.indexOf(to.shards().get(j)));
                var words =
                        List.of(Member.MOVE, "APPLY", id, Integer.toString(i), lane.feed, number);
                to.members().get(j).send(capacity.withData(words, load));
                sentBytes += load.length();
            }
            if (!loads.isEmpty()) {
                loaded.add(lane);
            }
        }
        for (var lane : loaded) {
            for (var member : to.members()) {
                lane.again.add(member.receive().text());
            }
            lane.applied = lane.last.number("number");
        }
        return !loaded.isEmpty();
    }

    private void receive(Lane lane, Member member) throws Stopped {
        var reply = Fields.of(member.receive());
        if (!reply.text("feed").equals(lane.feed)) {
            if (!lane.feed.isEmpty()) {
                var why = reply.text("lost");
                note.accept(
                        "copying %s again%s".formatted(member, why.isEmpty() ? "" : ": " + why));
            }
            lane.feed = reply.text("feed");
            lane.ticket = 0;
        }
        lane.applied = 0;
        lane.again = new ArrayList<>();
        lane.ticket = Math.max(lane.ticket, reply.number("ticket"));
        lane.last = reply;
    }

    /// Carries everything that the members of the old shards have now, except [#staleKeys].
    void complete(Deadline deadline) throws Stopped {
        lanes.forEach(lane -> lane.ticket = 0);
        var report = new Deadline("", REPORT_EVERY);
        do {
            if (deadline.isOver()) {
                throw new Stopped(
                        "the new database has not caught up within %s%s"
                                .formatted(
                                        deadline, isCopying() ? ": the copy is not complete" : ""));
            }
            carry(true);
            if (report.isOver()) {
                report = new Deadline("", REPORT_EVERY);
                note.accept(progress());
            }
        } while (!lanes.stream()
                .allMatch(lane -> lane.ticket > 0 && lane.last.number("served") >= lane.ticket));
    }

    List<String> feeds() {
        return lanes.stream().map(lane -> lane.feed).toList();
    }

    boolean isCopying() {
        return sum("copying") > 0;
    }

    /// Whether the last batches have ended their rounds.
    boolean isCaughtUp() {
        return sum("more") == 0 && !isCopying();
    }

    /// Data that was sent repeatedly counts each time.
    String progress() {
        return String.format(
                Locale.ROOT, "copying: %,d keys, %,d MiB", sum("keys"), sentBytes >> 20);
    }

    /// The large keys whose changes wait for a complete round.
    long staleKeys() {
        return sum("stale");
    }

    private long sum(String name) {
        return lanes.stream()
                .filter(lane -> !lane.feed.isEmpty())
                .mapToLong(lane -> lane.last.number(name))
                .sum();
    }

    /// Gives every new shard the patterns of strong keys, and waits until they are in force.
    void carryPatterns(Deadline deadline) throws Stopped {
        var lacking = new ArrayList<List<String>>();
        for (var reply : from.call(List.of("MINIDOTE.EXPORT", "PATTERNS"))) {
            var words = reply.texts();
            for (var i = 0; i < words.size(); i += 2) {
                if (patterns.add(words.subList(i, i + 2))) {
                    lacking.add(words.subList(i, i + 2));
                }
            }
        }
        for (var pattern : lacking) {
            var timeout = deadline.left().toMillis() + "ms";
            var words = new ArrayList<>(List.of("MINIDOTE.ADMIN", "strong", "add", pattern.get(1)));
            words.addAll(List.of("--database", pattern.get(0), "--timeout", timeout, "--literal"));
            var _ = to.call(words);
        }
    }

    /// Gives every new shard the users, scripts and functions of the old ones. Of those with the
    /// same name, that of the first shard counts. The new shards keep their other users.
    void carryShared() throws Stopped {
        var request = List.of(Member.MOVE, "SHARED", Long.toString(most));
        var wanted = new HashMap<List<String>, String>();
        from.call(request).forEach(reply -> entries(reply.texts()).forEach(wanted::putIfAbsent));
        var present = to.call(request).stream().map(reply -> entries(reply.texts())).toList();
        var names = new HashSet<>(wanted.keySet());
        present.forEach(
                has -> has.keySet().stream().filter(name -> !isUser(name)).forEach(names::add));
        names.removeIf(name ->
                present.stream().allMatch(has -> Objects.equals(has.get(name), wanted.get(name))));
        if (names.isEmpty()) {
            return;
        }
        // The importer's own user comes last: it may lose its rights.
        var own =
                List.of(Users.BUCKET.text(), to.members().getFirst().call("ACL", "WHOAMI").text());
        for (var name : names.stream().sorted(Comparator.comparing(own::equals)).toList()) {
            var cargo = wanted.get(name);
            var _ =
                    to.call(
                            cargo == null
                                    ? List.of(Member.MOVE, "DELETE", id, name.get(0), name.get(1))
                                    : capacity.withData(List.of(Member.MOVE, "PUT", id), cargo));
        }
    }

    private static boolean isUser(List<String> name) {
        return name.getFirst().equals(Users.BUCKET.text());
    }

    /// The cargo by bucket and key.
    private static Map<List<String>, String> entries(List<String> words) {
        var entries = new HashMap<List<String>, String>();
        for (var i = 0; i < words.size(); i += 3) {
            entries.put(words.subList(i, i + 2), words.get(i + 2));
        }
        return entries;
    }
}
