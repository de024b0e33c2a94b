package io.minidote.sim.cost;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.base.Invariant;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.codec.PeerCodec;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.replica.CallId;
import io.minidote.replica.Change;
import io.minidote.replica.CopyRule;
import io.minidote.replica.Input;
import io.minidote.replica.Settings;
import io.minidote.sim.random.Chance;
import io.minidote.sim.time.Agenda;
import io.minidote.state.Digest;
import io.minidote.transaction.Transaction;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// The cost of causality, and its growth with the number of replicas: a cluster without faults,
/// under a load, with every message counted.
///
/// The replicas are real and have the limits of a real node. Logs are lists that persist at once,
/// and every message takes [#DELAY_MICROS], or 40 ms between sites. Counting begins when all
/// replicas are complete, and for each replica with its second update: the first one names every
/// replica that it has heard of.
public final class Measurement {

    static final long DELAY_MICROS = 1_000;

    /// Messages that arrive within this time are one batch. With sites it is the time between two
    /// ticks.
    private static final long BATCH_MICROS = 250;

    private static final long SITE_DELAY_MICROS = 40_000;
    private static final long SECOND_MICROS = 1_000_000;
    private static final long TICK_MICROS = 10_000;
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final List<Double> PER_DELAY = List.of(0.1, 1.0, 10.0);
    private static final Instant BEGINNING = Instant.parse("2026-01-01T00:00:00Z");

    private enum Nobody implements CallId {
        NOBODY
    }

    private static final class Sum {
        long messages;
        long bytes;

        void add(long more) {
            messages++;
            bytes += more;
        }

        Cost.Rate rate(double replicaSeconds) {
            return new Cost.Rate(messages / replicaSeconds, bytes / replicaSeconds);
        }
    }

    private final class Node extends BareNode {
        final int site;

        /// The bytes that it has sent beside updates.
        long overhead;

        Head head = Head.START;

        /// The transactions of this replica that have not been sent, with the bytes of their
        /// changes; 0 for the first one, which is not measured.
        final TreeMap<Long, Integer> unsent = new TreeMap<>();

        Node(String name, List<String> others) {
            super(new ReplicaId(name, chance.seed()), Settings.of(others, chance.seed() | 1));
            site = nodes.size() % Math.max(1, load.sites());
            begin();
            tick();
        }

        private void begin() {
            tell(new Input.Tick(BEGINNING.plusNanos(agenda.micros() * 1_000)));
            if (load.sites() > 0) {
                tell(new Input.RequireCopies(new CopyRule("site" + site, 1, 1, PATIENCE)));
            }
        }

        void restart() {
            recover(Settings.of(settings.peers(), chance.seed() | 1));
            begin();
        }

        private void tick() {
            tell(new Input.Tick(BEGINNING.plusNanos(agenda.micros() * 1_000)));
            agenda.in(TICK_MICROS, this::tick);
        }

        @Override
        void schedule() {
            agenda.in(load.sites() > 0 ? TICK_MICROS : BATCH_MICROS, this::step);
        }

        @Override
        void send(String to, Envelope envelope) {
            Measurement.this.send(to, envelope);
        }

        @Override
        void appended(Frame frame) {
            if (frame.first().replica().equals(self)) {
                var tagged = decode(frame, head);
                if (counting && head.counter() > 0) {
                    count(tagged, head.after());
                    unsent.put(frame.first().counter(), withoutPast(tagged));
                } else if (counting) {
                    unsent.put(frame.first().counter(), 0);
                }
                histories.put(tagged.last(), tagged.after());
                head = Head.of(tagged);
            }
        }

        /// Counts transactions of this replica that are sent for the first time, in the form in
        /// which they are sent.
        void countSent(List<Frame> frames) {
            for (var frame : frames) {
                var rest = unsent.remove(frame.first().counter());
                if (rest != null) {
                    sent++;
                }
                if (rest != null && rest > 0) {
                    causalBytes += frame.bytes().length() - rest;
                    otherBytes += rest;
                }
            }
        }

        void update() {
            tell(
                    new Input.Update(
                            Nobody.NOBODY,
                            VectorClock.EMPTY,
                            BEGINNING.plus(PATIENCE.multipliedBy(1_000)),
                            Change.all(List.of(new Change<>(KEY, ADD)))));
        }
    }

    private static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> KEY =
            new Key<>(Bytes.of("0"), Bytes.of("set"), AddWinsSet.TYPE);

    private static final AddWinsSet.Operation ADD =
            new AddWinsSet.Operation.Add(List.of(Bytes.of("element")));

    private final Load load;
    private final Agenda agenda = new Agenda();
    private final Chance chance = new Chance(1);
    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private boolean counting;
    private BiPredicate<Node, Node> isCut = (_, _) -> false;
    private int issued;
    private long counted;
    private long sent;
    private long causalBytes;
    private long otherBytes;
    private long entries;
    private long direct;
    private final Sum updates = new Sum();
    private final Sum reports = new Sum();
    private final Sum others = new Sum();

    /// The `after` of every transaction, by its last dot.
    private final Map<Dot, VectorClock> histories = new HashMap<>();

    /// The last message. The next one is mostly the same, to another peer.
    private Envelope written;

    private int writtenBytes;

    private Measurement(Load load) {
        this.load = load;
        var names = IntStream.range(0, load.replicas()).mapToObj("n%02d"::formatted).toList();
        for (var name : names) {
            nodes.put(
                    name,
                    new Node(name, names.stream().filter(other -> !other.equals(name)).toList()));
        }
        var first = nodes.values().iterator().next();
        written = new Envelope(first.self, 0, new PeerMessage.Pull(first.self, 1));
    }

    /// Measures clusters with these numbers of replicas at 0.1, 1 and 10 updates per network delay:
    /// first with all replicas writing, then with one.
    public static void table(List<Integer> replicas, int updates, int sites, Appendable out)
            throws IOException {
        out.append(Cost.HEADING);
        for (var one : List.of(false, true)) {
            for (var each : replicas) {
                for (var perDelay : PER_DELAY) {
                    out.append(
                            run(new Load(each, one ? 1 : each, perDelay, updates, sites))
                                    .toString());
                }
            }
        }
    }

    public static Cost run(Load load) {
        return new Measurement(load).run();
    }

    /// Measures a cluster with sites, and then lets it write under faults. One site is cut off,
    /// every seventh replica is silent and restarts, and all links lose messages.
    ///
    /// @throws io.minidote.base.InvariantBroken unless all replicas end with the same stable data
    static Cost runWithFaults(Load load) {
        var measurement = new Measurement(load);
        var cost = measurement.run();
        measurement.disturb();
        return cost;
    }

    private void disturb() {
        counting = false;
        var all = List.copyOf(nodes.values());
        var failing = all.stream().filter(it -> all.indexOf(it) % 7 == 1).toList();
        isCut =
                (from, to) ->
                        (from.site == 0) != (to.site == 0)
                                || failing.contains(from)
                                || failing.contains(to)
                                || chance.percent(2);
        for (var second = 0; second < 7; second++) {
            all.forEach(Node::update);
            pass(SECOND_MICROS);
        }
        failing.forEach(Node::restart);
        isCut = (_, _) -> false;
        var written =
                all.stream()
                        .map(it -> it.published.clock())
                        .reduce(VectorClock.EMPTY, VectorClock::join);
        await(
                "stable",
                () ->
                        all.stream()
                                .allMatch(it -> it.replica.stablePoint().stable().covers(written)));
        var digests = all.stream().map(it -> Digest.of(it.published, written)).distinct().count();
        Invariant.check(digests == 1, "the replicas have %s different states", digests);
    }

    private void pass(long micros) {
        for (var until = agenda.micros() + micros; agenda.micros() < until; ) {
            agenda.next();
        }
    }

    private void await(String state, BooleanSupplier isReached) {
        do {
            Invariant.check(
                    agenda.micros() < PATIENCE.toMillis() * 1_000,
                    "%d replicas are not %s after %s",
                    load.replicas(),
                    state,
                    PATIENCE);
            pass(2 * TICK_MICROS);
        } while (!isReached.getAsBoolean());
    }

    private Cost run() {
        await("complete", this::complete);
        if (load.sites() > 0) {
            pass(4 * SECOND_MICROS); // for the choice of entries
        }
        counting = true;
        var began = agenda.micros();
        agenda.in(0, this::update);
        while (issued < load.updates() || sent < issued) {
            agenda.next();
        }
        var seconds = (agenda.micros() - began) / 1e6;
        var each = seconds * load.replicas();
        return new Cost(
                load,
                (double) causalBytes / counted,
                (double) otherBytes / counted,
                (double) entries / counted,
                (double) direct / counted,
                updates.rate(each),
                reports.rate(each),
                others.rate(each),
                nodes.values().stream().mapToLong(it -> it.overhead).max().orElse(0) / seconds,
                seconds);
    }

    /// Whether all replicas are members and know that the others are.
    private boolean complete() {
        return nodes.values().stream()
                .allMatch(node -> node.published.membership().members().size() == load.replicas());
    }

    private void update() {
        var writers = List.copyOf(nodes.values()).subList(0, load.writers());
        chance.pick(writers).update();
        issued++;
        if (issued < load.updates()) {
            var pause = DELAY_MICROS / load.perDelay();
            agenda.in(chance.between((long) (pause / 2), (long) (pause * 1.5)), this::update);
        }
    }

    private void send(String to, Envelope envelope) {
        var from = node(envelope.from().name());
        if (counting && !written.equals(envelope)) {
            written = envelope;
            writtenBytes = PeerCodec.write(envelope).length();
        }
        if (counting) {
            sum(envelope.message()).add(writtenBytes);
            from.overhead += sum(envelope.message()) == updates ? 0 : writtenBytes;
        }
        switch (envelope.message()) {
            case PeerMessage.Updates(var origin, var frames, _, _, _)
                    when origin.equals(envelope.from()) ->
                    node(origin.name()).countSent(frames);
            case PeerMessage.Brief(var origin, var frames, _) ->
                    node(origin.name()).countSent(frames);
            default -> {}
        }
        var node = node(to);
        if (!isCut.test(from, node)) {
            agenda.in(
                    from.site == node.site ? DELAY_MICROS : SITE_DELAY_MICROS,
                    () -> node.tell(new Input.Received(envelope)));
        }
    }

    private Node node(String name) {
        var node = nodes.get(name);
        Invariant.check(node != null, "there is no node %s", name);
        return node;
    }

    private Sum sum(PeerMessage message) {
        return switch (message) {
            case PeerMessage.Updates _, PeerMessage.Brief _ -> updates;
            case PeerMessage.Delivered _, PeerMessage.Contacts _, PeerMessage.OfRoutes _ -> reports;
            default -> others;
        };
    }

    private static Tagged<Transaction> decode(Frame frame, Head before) {
        return switch (FrameCodec.read(frame, before)) {
            case Decoded.Value<Tagged<Transaction>>(var tagged) -> tagged;
            case Decoded.Malformed<Tagged<Transaction>> malformed ->
                    throw new IllegalStateException(frame + ": " + malformed);
        };
    }

    private void count(Tagged<Transaction> tagged, VectorClock before) {
        counted++;
        var self = tagged.first().replica();
        var heard = before.lacking(tagged.after());
        for (var origin : heard.replicas()) {
            if (!origin.equals(self)) {
                entries++;
                direct += implied(origin, heard, self) ? 0 : 1;
            }
        }
    }

    /// Whether an entry of a clock follows from another entry that `heard` has.
    private boolean implied(ReplicaId origin, VectorClock heard, ReplicaId self) {
        return heard.replicas().stream()
                .filter(other -> !other.equals(origin) && !other.equals(self))
                .map(other -> new Dot(other, heard.get(other)))
                .map(dot -> histories.getOrDefault(dot, VectorClock.EMPTY))
                .anyMatch(after -> after.get(origin) >= heard.get(origin));
    }

    /// The bytes that a transaction would take without dependencies: two empty clocks and time zero
    /// take one byte each.
    private static int withoutPast(Tagged<Transaction> tagged) {
        var first =
                new Tagged<>(
                        new Dot(tagged.first().replica(), 1),
                        tagged.dots(),
                        VectorClock.EMPTY,
                        VectorClock.EMPTY,
                        HybridTime.ZERO,
                        tagged.payload());
        return FrameCodec.write(first, Head.START).bytes().length() - 3;
    }
}
