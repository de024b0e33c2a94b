package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.base.Invariant;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.codec.PeerCodec;
import io.minidote.codec.Seal;
import io.minidote.membership.Release;
import io.minidote.replica.Input;
import io.minidote.sim.checker.Event;
import io.minidote.sim.edge.Uplinks;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/// The links between nodes. Each direction loses, repeats, reorders and delays messages by itself,
/// and can be cut. The network carries sealed bytes and alters some of them. Chunks of states have
/// a seal of their own; some are altered before the message is sealed.
///
/// [SlowLinks] neither repeat nor reorder messages.
final class Network {

    private static final long LATE_MICROS = 1_500_000;
    private static final long SLOW_MICROS = 400_000;
    private static final int FIRST_MESSAGE_OF_LEVEL_EIGHT = 130;

    /// One direction of a link.
    private static final class Direction {
        boolean cut;

        /// The time before which no random event heals it.
        long cutUntil;

        boolean slowReports;
        boolean slowUpdates;
        long latestArrival;
    }

    /// @param chunkAltered whether a bit of a chunk was changed before the message was sealed
    /// @param altered whether a bit of the message was changed after that
    private record Packet(Bytes sealed, boolean chunkAltered, boolean altered) {}

    final Uplinks uplinks;

    private final Run run;
    private final Chance chance;
    private final Chance noise;
    private final Subject.Maker maker;
    private final Map<String, SimulatedNode> nodes = new LinkedHashMap<>();
    private final Map<String, Map<String, Direction>> directions = new LinkedHashMap<>();

    /// By node, the time of its latest message on a link that was not cut.
    private final Map<String, Long> lastSent = new LinkedHashMap<>();

    private BiFunction<SimulatedNode, Envelope, PeerMessage> tampering =
            (_, sent) -> sent.message();
    private Predicate<Envelope> isWithheld = _ -> false;
    private Optional<SlowLinks> slowLinks = Optional.empty();
    private double loss;
    private double repetition;
    private double lateness;
    private double alteration;
    private double noisiness;
    private long disturbedUntil = Long.MIN_VALUE;
    private final long usualMicros;

    /// @param noise decides which bits are changed
    /// @param maker checks the seals
    Network(Run run, Chance chance, Chance noise, Subject.Maker maker) {
        this.run = run;
        this.chance = chance;
        this.noise = noise;
        this.maker = maker;
        var ofUplinks = Feature.EDGES.chance(run.setup.seed()).split().split();
        uplinks = new Uplinks(run.roles, run.agenda, ofUplinks, new Machines());
        noisiness = noise.pick(List.of(0.0, 0.0, 0.2, 2.0));
        loss = chance.pick(List.of(0.0, 1.0, 5.0, 20.0));
        repetition = chance.pick(List.of(0.0, 2.0, 10.0));
        lateness = chance.pick(List.of(0.0, 0.5, 3.0));
        alteration = chance.pick(List.of(0.0, 2.0, 20.0));
        // The limits of waits are a tenth of the real ones, so 3 ms stand for a link between sites.
        usualMicros =
                chance.pick(isLikeTcp() ? List.of(300L, 3_000L) : List.of(300L, 3_000L, 20_000L));
        if (!run.has(Feature.UNRELIABLE_LINKS)) {
            loss = 0;
            repetition = 0;
            lateness = 0;
        }
        if (!run.has(Feature.DAMAGED_MESSAGES)) {
            alteration = 0;
            noisiness = 0;
        }
    }

    /// Whether messages keep their order, and none arrives after the end of its sender.
    private boolean isLikeTcp() {
        return run.is(Setup.Kind.ONLY_RESTARTS) || run.is(Setup.Kind.ONLY_SITES);
    }

    /// Gives all links a bandwidth and a queue.
    void slowDown(Chance ofLinks) {
        slowLinks =
                Optional.of(
                        new SlowLinks(
                                run,
                                ofLinks,
                                (name, input) ->
                                        Optional.ofNullable(nodes.get(name))
                                                .ifPresent(node -> node.hint(input))));
    }

    /// The round trip of an idle slow link; 0 without such links.
    long slowRoundTripMicros() {
        return slowLinks.map(SlowLinks::roundTripMicros).orElse(0L);
    }

    void add(SimulatedNode node) {
        nodes.put(node.name(), node);
        var outgoing = new LinkedHashMap<String, Direction>();
        for (var other : nodes.keySet()) {
            if (!other.equals(node.name())) {
                outgoing.put(other, new Direction());
                outgoings(other).put(node.name(), new Direction());
            }
        }
        directions.put(node.name(), outgoing);
    }

    /// Disconnects a node for good. After the faults only a chain of links may work. The neighbours
    /// of the node then close its gap.
    void remove(SimulatedNode node) {
        if (run.isCalm && !node.isEdge()) {
            var neighbours =
                    outgoings(node.name()).keySet().stream()
                            .filter(it -> !run.roles.isEdge(it) && works(node.name(), it))
                            .toList();
            neighbours.forEach(from -> neighbours.forEach(to -> bridge(from, to)));
        }
        nodes.remove(node.name());
        directions.remove(node.name());
        directions.values().forEach(outgoing -> outgoing.remove(node.name()));
    }

    private void bridge(String from, String to) {
        if (!from.equals(to) && direction(from, to).cut) {
            heal(from, to);
        }
    }

    private Map<String, Direction> outgoings(String from) {
        var outgoing = directions.get(from);
        Invariant.check(outgoing != null, "there is no node %s", from);
        return outgoing;
    }

    private Direction direction(String from, String to) {
        var direction = outgoings(from).get(to);
        Invariant.check(direction != null, "there is no link from %s to %s", from, to);
        return direction;
    }

    void send(String from, String to, Envelope envelope) {
        if (!nodes.containsKey(to)) {
            disturb(0);
            return; // it is gone, and not everybody knows
        }
        if (!run.roles.areLinked(from, to)) {
            run.tell(new Event.SentBeyondSite(run.roles.isEdge(from) ? from : to, envelope));
        }
        if (run.roles.isScoped(to)) {
            run.tell(new Event.SentToScoped(to, envelope));
        }
        var connection = uplinks.between(from, to);
        if (connection == null) {
            return;
        }
        var direction = direction(from, to);
        if (!direction.cut && envelope.message() instanceof PeerMessage.Compare) {
            node(to).compare(envelope);
            return;
        }
        if (direction.cut) {
            run.tally.add(Count.MESSAGE_CUT);
            disturb(0);
            return;
        }
        if (chance.percent(loss) || isWithheld.test(envelope)) {
            run.tally.add(Count.MESSAGE_LOST);
            disturb(0);
            return;
        }
        lastSent.put(from, run.agenda.micros());
        var message =
                tampering.apply(
                        node(to),
                        new Envelope(
                                envelope.from(), envelope.cluster(), run.sites.pass(to, envelope)));
        var packet = packet(new Envelope(envelope.from(), envelope.cluster(), message));
        if (slowLinks.isPresent()) {
            slowLinks
                    .get()
                    .carry(
                            from,
                            to,
                            envelope,
                            packet.sealed().length(),
                            () -> {
                                if (uplinks.between(from, to) == connection) {
                                    arrive(to, withNoise(packet), direction);
                                }
                            });
            return;
        }
        var isReport =
                envelope.message() instanceof PeerMessage.Delivered
                        || envelope.message() instanceof PeerMessage.Report;
        var slow = isReport ? direction.slowReports : direction.slowUpdates;
        carry(from, to, direction, packet, slow);
        if (chance.percent(repetition)) {
            run.tally.add(Count.MESSAGE_REPEATED);
            carry(from, to, direction, packet, slow);
        }
    }

    private void carry(String from, String to, Direction direction, Packet packet, boolean slow) {
        var delay = chance.between(usualMicros / 10, usualMicros);
        if (slow) {
            delay += chance.between(0, SLOW_MICROS);
        }
        if (chance.percent(lateness)) {
            run.tally.add(Count.MESSAGE_LATE);
            delay += chance.between(0, LATE_MICROS);
        }
        if (delay > usualMicros) {
            disturb(delay);
        }
        if (isLikeTcp()) {
            delay = Math.max(delay, direction.latestArrival + 1 - run.agenda.micros());
        }
        var arrival = run.agenda.micros() + delay;
        if (arrival < direction.latestArrival) {
            run.tally.add(Count.MESSAGE_OVERTAKEN);
            disturb(usualMicros);
        }
        direction.latestArrival = Math.max(direction.latestArrival, arrival);
        var arriving = withNoise(packet);
        var connection = uplinks.between(from, to);
        run.agenda.in(
                delay,
                () -> {
                    if ((!isLikeTcp() || node(from).isUp())
                            && uplinks.between(from, to) == connection) {
                        arrive(to, arriving, direction);
                    }
                });
    }

    private void arrive(String to, Packet packet, Direction direction) {
        if (direction.cut || !nodes.containsKey(to)) {
            run.tally.add(Count.MESSAGE_CUT);
            disturb(0);
            return;
        }
        if (!isLikeTcp() && !node(to).isUp()) {
            disturb(0); // its sender may not know that the node is down
        }
        if (!maker.isWhole(packet.sealed())) {
            Invariant.check(packet.altered(), "a message to %s is not believed", to);
            run.tally.add(Count.MESSAGE_REFUSED);
            disturb(0);
            return;
        }
        var message = packet.sealed().slice(Seal.BYTES, packet.sealed().length());
        switch (PeerCodec.read(message)) {
            case Decoded.Value<Envelope>(var envelope)
                    when isUnknownTo(node(to), envelope, message) ->
                    disturb(0);
            case Decoded.Value<Envelope>(var envelope) ->
                    node(to).receive(envelope, message.hashCode(), packet.altered());
            case Decoded.Malformed<Envelope> malformed -> {
                Invariant.check(
                        packet.chunkAltered() || packet.altered(),
                        "a message to %s cannot be read: %s",
                        to,
                        malformed);
                run.tally.add(Count.CHUNK_REFUSED);
                disturb(0);
            }
        }
    }

    /// Whether the release of a node can't decode a message. Its number is the last byte of a
    /// message without fields.
    private static boolean isUnknownTo(SimulatedNode node, Envelope envelope, Bytes message) {
        if (node.release().level() > Release.LEVEL_SEVEN.level()) {
            return false;
        }
        var empty = new Envelope(envelope.from(), envelope.cluster(), new PeerMessage.Accused());
        return Byte.toUnsignedInt(message.toArray()[PeerCodec.write(empty).length() - 1])
                >= FIRST_MESSAGE_OF_LEVEL_EIGHT;
    }

    /// Notes that a message is lost, or will be late for this time.
    void disturb(long micros) {
        disturbedUntil = Math.max(disturbedUntil, run.agenda.micros() + micros);
    }

    /// The end of the latest fault of any link. Wrong routes last for the whole run.
    long healthySince() {
        return slowLinks.isPresent() || run.tally.of(Count.ROUTE_ALTERED) > 0
                ? Long.MAX_VALUE
                : disturbedUntil;
    }

    private Packet packet(Envelope envelope) {
        var bytes = PeerCodec.write(envelope);
        if (!(envelope.message() instanceof PeerMessage.State) || !chance.percent(alteration)) {
            return new Packet(sealed(bytes), false, false);
        }
        run.tally.add(Count.CHUNK_ALTERED);
        return new Packet(sealed(withOneBitTurned(bytes, chance)), true, false);
    }

    private static Bytes sealed(Bytes message) {
        var sealed = new byte[Seal.BYTES + message.length()];
        message.copyTo(sealed, Seal.BYTES);
        Seal.put(sealed);
        return Bytes.owning(sealed);
    }

    private Packet withNoise(Packet packet) {
        if (!noise.percent(noisiness)) {
            return packet;
        }
        run.tally.add(Count.MESSAGE_ALTERED);
        return new Packet(withOneBitTurned(packet.sealed(), noise), packet.chunkAltered(), true);
    }

    private static Bytes withOneBitTurned(Bytes bytes, Chance chance) {
        var array = bytes.toArray();
        array[chance.below(array.length)] ^= (byte) (1 << chance.below(8));
        return Bytes.owning(array);
    }

    private SimulatedNode node(String name) {
        var node = nodes.get(name);
        Invariant.check(node != null, "there is no node %s", name);
        return node;
    }

    private final class Machines implements Uplinks.Machines {
        @Override
        public List<String> servingHubs() {
            return nodes.values().stream()
                    .filter(it ->
                            !it.isEdge()
                                    && (it.published().membership().remains(it.self())
                                            || it.awaitsEdge()))
                    .filter(it -> !it.awaitsItsRemoval())
                    .map(SimulatedNode::name)
                    .toList();
        }

        @Override
        public long start(String name) {
            var node = nodes.get(name);
            return node != null && node.isUp() ? node.starts() : 0;
        }

        @Override
        public boolean works(String one, String other) {
            return Network.this.works(one, other);
        }

        @Override
        public void tell(String name, Input input) {
            disturb(0);
            node(name).take(input);
        }

        @Override
        public void note(Uplinks.Change change) {
            run.tally.add(
                    switch (change) {
                        case CONNECTED -> Count.EDGE_CONNECTED;
                        case HUB_CHANGED -> Count.EDGE_CHANGED_HUB;
                        case ABSENT -> Count.EDGE_ABSENT;
                        case ABSENT_FOR_LONG -> Count.EDGE_ABSENT_FOR_LONG;
                    });
        }
    }

    // ---- faults ------------------------------------------------------------------------------

    /// Changes messages, by their receivers, before they are sealed.
    void tamper(BiFunction<SimulatedNode, Envelope, PeerMessage> change) {
        tampering = change;
    }

    /// Loses all messages that pass a filter.
    void withhold(Predicate<Envelope> filter) {
        isWithheld = filter;
    }

    void cutOneWay(String from, String to) {
        direction(from, to).cut = true;
    }

    void cutFor(long micros, String from, String to) {
        cutOneWay(from, to);
        direction(from, to).cutUntil = run.agenda.micros() + micros;
    }

    void cut(String one, String other) {
        cutOneWay(one, other);
        cutOneWay(other, one);
    }

    /// Cuts a link in both directions for a time, unless it is cut already.
    void interrupt(String one, String other, long micros) {
        if (nodes.containsKey(other)) {
            for (var direction : List.of(direction(one, other), direction(other, one))) {
                if (!direction.cut) {
                    direction.cut = true;
                    run.agenda.in(
                            micros,
                            () -> direction.cut &= run.agenda.micros() < direction.cutUntil);
                }
            }
        }
    }

    void cutOff(String name) {
        for (var other : nodes.keySet()) {
            if (!other.equals(name)) {
                cut(name, other);
            }
        }
    }

    /// Whether no direction of a link is cut.
    boolean works(String one, String other) {
        return !direction(one, other).cut && !direction(other, one).cut;
    }

    /// Whether a node neither receives anything nor reaches any other.
    boolean isCutOff(String name) {
        for (var outgoing : outgoings(name).entrySet()) {
            if (uplinks.between(name, outgoing.getKey()) != null
                    && (!outgoing.getValue().cut || !direction(outgoing.getKey(), name).cut)) {
                return false;
            }
        }
        return true;
    }

    /// Whether a message that a node has sent after `micros` may reach another node.
    boolean hasSentAfter(String name, long micros) {
        return lastSent.getOrDefault(name, Long.MIN_VALUE) > micros;
    }

    void slowReports(String from, String to) {
        direction(from, to).slowReports = true;
    }

    void slowUpdates(String from, String to) {
        direction(from, to).slowUpdates = true;
    }

    void heal(String from, String to) {
        var direction = direction(from, to);
        direction.slowReports = false;
        direction.slowUpdates = false;
        direction.cut &= run.agenda.micros() < direction.cutUntil;
    }

    /// Ends all losses, repetitions, delays and changes.
    void calm() {
        loss = 0;
        repetition = 0;
        lateness = 0;
        alteration = 0;
        noisiness = 0;
        slowLinks.ifPresent(SlowLinks::calm);
        uplinks.calm();
    }

    /// Heals every link, and reports that to every node.
    void healAll() {
        for (var from : new ArrayList<>(nodes.keySet())) {
            outgoings(from)
                    .keySet()
                    .forEach(to -> {
                        direction(from, to).cutUntil = 0;
                        heal(from, to);
                        node(to).hint(new Input.Connected(from));
                    });
        }
    }
}
