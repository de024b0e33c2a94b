package io.minidote.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.MemberSites;
import io.minidote.replica.Action;
import io.minidote.replica.GroupPlan;
import io.minidote.replica.GroupStatus;
import io.minidote.replica.Input;
import io.minidote.storage.ArrayDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The groups of several nodes on one thread, over a network that a test controls. It checks that
/// all nodes count the same entries.
final class Groups {
    static final ReplicaId GROUP = new ReplicaId("strong", 1);
    private static final int STEP = 20;

    private record Message(long due, Node from, String to, Bytes bytes) {}

    final Map<String, Node> nodes = new TreeMap<>();
    final TreeMap<Long, Bytes> counted = new TreeMap<>();
    final Random random;
    GroupOptions options = new GroupOptions(List.of(), 16, 2048);

    /// The names of sender and receiver of each broken link, such as `ab`.
    final Set<String> cuts = new TreeSet<>();

    final TreeMap<ReplicaId, String> sites = new TreeMap<>();
    int lossPercent;
    int delay = 50;
    int jitter = 1;
    boolean proposes = true;
    long trace;

    /// The bytes of each entry beside its number.
    int padding;

    /// The speed of large messages; 0 if it has no limit.
    int bytesPerMilli;

    /// The bytes of them that were sent at this speed.
    long slowBytes;

    private final List<Message> messages = new ArrayList<>();
    private final ReplicaId founder = new ReplicaId("a", 1);
    private long now;

    final class Node implements Group.Host {
        final ReplicaId id;
        final ArrayDisk disk = new ArrayDisk();
        Group group;
        GroupStatus status = new GroupStatus(GROUP, 0, Optional.empty(), new TreeSet<>(), false);
        boolean isCut;
        boolean isMember = true;

        /// Whether it exchanges messages only through relays, and so no greetings.
        boolean isRelayed;

        long last;

        /// The time at which the large messages to each node have left.
        final Map<ReplicaId, Long> busyUntil = new TreeMap<>();

        Node(ReplicaId id) {
            this.id = id;
            group = new Group(id, disk, options, random.nextLong(), this);
        }

        void restart() throws IOException {
            group = new Group(id, disk, options, random.nextLong(), this);
            plan();
        }

        @Override
        public long millis() {
            return now;
        }

        @Override
        public void send(ReplicaId to, Bytes bytes) {
            trace = 31 * trace + bytes.hashCode();
            if (!isCut
                    && !cuts.contains(id.name() + to.name())
                    && random.nextInt(100) >= lossPercent) {
                messages.add(
                        new Message(now + delay + random.nextInt(jitter), this, to.name(), bytes));
            }
        }

        @Override
        public void sendInOrder(ReplicaId to, Bytes bytes) {
            if (bytesPerMilli == 0) {
                send(to, bytes);
                return;
            }
            var left =
                    Math.max(now, busyUntil.getOrDefault(to, now)) + bytes.length() / bytesPerMilli;
            busyUntil.put(to, left);
            slowBytes += bytes.length();
            if (!isCut && random.nextInt(100) >= lossPercent) {
                messages.add(new Message(left + delay, this, to.name(), bytes));
            }
        }

        @Override
        public void tell(Input.OfGroup input) {
            if (input instanceof Input.GroupChanged(var changed)) {
                status = changed;
            } else if (input instanceof Input.Relay(_, var to, var message)) {
                send(to, message);
            } else if (input instanceof Input.Committed(_, var entry)) {
                var number = new ByteReader(entry).readVarint() + 1;
                last = Math.max(last, number);
                // MicroRaft would catch a failed assertion here.
                counted.merge(number, entry, (one, other) -> one.equals(other) ? one : Bytes.EMPTY);
            }
        }

        @Override
        public boolean awaitsEntries(ReplicaId member) {
            return random.nextBoolean();
        }

        @Override
        public boolean hasBegun(ReplicaId group) {
            return last > 0;
        }
    }

    Groups(long seed) {
        random = new Random(seed);
    }

    /// Starts a node with an empty disk for each letter.
    Groups join(String names) throws IOException {
        for (var letter : names.chars().mapToObj(Character::toString).toList()) {
            nodes.compute(
                    letter,
                    (name, old) ->
                            new Node(
                                    new ReplicaId(
                                            name, old == null ? 1 : old.id.incarnation() + 1)));
        }
        plan();
        return this;
    }

    Node node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    void plan() throws IOException {
        var members = new TreeSet<ReplicaId>();
        nodes.values().stream().filter(it -> it.isMember).forEach(it -> members.add(it.id));
        for (var node : nodes.values()) {
            var relayed = new TreeSet<>(members);
            relayed.removeIf(other -> node(other.name()).isRelayed == node.isRelayed);
            var reachable = new TreeSet<>(members);
            reachable.removeAll(relayed);
            node.group.perform(
                    new Action.Configure(
                            Optional.of(
                                    new GroupPlan(
                                            GROUP,
                                            founder,
                                            members,
                                            reachable,
                                            relayed,
                                            new MemberSites(sites)))));
        }
    }

    /// Lets time pass while each leader proposes. Returns the number of entries that counted.
    int run(int millis) throws IOException {
        var before = counted.size();
        for (var end = now + millis; now < end; now += STEP) {
            var due = messages.stream().filter(it -> it.due() <= now).toList();
            messages.removeIf(it -> it.due() <= now);
            for (var message : due) {
                if (!node(message.to()).isCut) {
                    node(message.to()).group.receive(message.from().id, message.bytes());
                }
            }
            for (var node : nodes.values()) {
                node.group.tick();
                node.group.perform(new Action.ReleaseEntries(GROUP, node.last - 3));
                if (proposes && node.status.isReady() && now % 100 == 0) {
                    var entry = new ByteWriter();
                    entry.writeVarint(node.last);
                    entry.writeVarint(node.last + 1);
                    entry.writeLong(padding == 0 ? random.nextLong() : 0);
                    entry.writeRaw(Bytes.owning(new byte[padding]));
                    node.group.perform(new Action.Propose(GROUP, entry.toBytes()));
                }
            }
        }
        assertThat(counted).as("entries in which nodes differ").doesNotContainValue(Bytes.EMPTY);
        return counted.size() - before;
    }

    Node leader() {
        return nodes.values().stream()
                .filter(it -> it.status.isReady() && !it.isCut)
                .findFirst()
                .orElseThrow();
    }

    /// The names of the voters after the group has had time to change them.
    String settledVoters() throws IOException {
        plan();
        run(8000);
        return leader().status.voters().stream().map(ReplicaId::name).collect(Collectors.joining());
    }
}
