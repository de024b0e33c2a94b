package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.membership.Upgrade;
import io.minidote.shard.Shard;
import io.minidote.shard.ShardMap;
import io.minidote.shard.Slots;
import io.minidote.state.MoveFact.Phase;
import io.minidote.transaction.Effect;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The part of a cluster in a move from one database to another. It is derived from a hidden set of
/// [MoveFact]s, which is logged, saved and merged like other data. So it holds at every member, and
/// after a restart.
public final class Move {

    public static final Key<GrowOnlySet, GrowOnlySet.Operation, GrowOnlySet.Operation> KEY =
            new Key<>(Upgrade.BUCKET, Bytes.of("move"), GrowOnlySet.TYPE);

    /// The bucket with the positions of the new database.
    public static final Bytes POSITIONS = Bytes.of("minidote:move");

    public static final Move NONE = new Move(List.of());

    public static final List<String> STATES = List.of("held", "filling", "moved");

    public static final String HELD =
            "a switch to another database holds the writes; if it was interrupted, repeat minidote"
                    + " import --switch, or end it with --abandon";

    /// A node that reissues updates waits for the end of a hold, and meanwhile takes no command.
    public static final String IF_NONE_SERVES =
            "; if no node serves, add an empty one, and run the command there";

    public static final String FILLING =
            "minidote import moves a database here, which serves after the switch; if this node's"
                    + " disk is from before the switch, repeat minidote import --switch";

    public static final String READ_ONLY =
            "this node refuses writes, as after minidote export --switch; MINIDOTE.WRITES ON ends that";

    /// The steps and their confirmations, in their order.
    private final List<MoveFact> facts;

    /// The last fact about each node, by its name.
    private final Map<String, MoveFact> ofNodes = new TreeMap<>();

    private final Optional<MoveFact> last;
    private final Phase phase;
    private final List<Shard> successors;

    /// The names of the shards and replicas of all databases that have moved here.
    private final Set<String> former = new TreeSet<>();

    /// The last event that has arrived of each replica that those databases had forgotten.
    private final Map<ReplicaId, Long> cuts = new TreeMap<>();

    private Move(List<MoveFact> all) {
        var sorted = all.stream().sorted(MoveFact.ORDER).toList();
        sorted.stream().filter(MoveFact::isOfNode).forEach(fact -> ofNodes.put(fact.id(), fact));
        facts = sorted.stream().filter(fact -> !fact.isOfNode()).toList();
        last = facts.reversed().stream().filter(this::counts).findFirst();
        phase = last.map(MoveFact::phase).orElse(Phase.CANCELLED);
        successors = hasMoved() ? shards(last.orElseThrow().words()) : List.of();
        facts.stream()
                .filter(fact -> fact.phase() == Phase.ARRIVED)
                .forEach(fact -> former.addAll(fact.words()));
        former.forEach(this::readCut);
    }

    /// The word of [Phase#ARRIVED] for a forgotten replica whose later events have not moved.
    public static String cut(ReplicaId replica, long counter) {
        return replica + "=" + counter;
    }

    private void readCut(String word) {
        var equals = word.lastIndexOf('=');
        var counter = Bytes.of(word.substring(equals + 1)).integer();
        if (equals > 0 && counter.isPresent()) {
            ReplicaId.parse(word.substring(0, equals))
                    .ifPresent(replica -> cuts.merge(replica, counter.getAsLong(), Math::max));
        }
    }

    public static Move of(GrowOnlySet set) {
        var facts = new ArrayList<MoveFact>();
        for (var element : set.elements().list()) {
            if (MoveFact.read(element) instanceof Decoded.Value<MoveFact>(var fact)) {
                facts.add(fact);
            }
        }
        return facts.isEmpty() ? NONE : new Move(facts);
    }

    /// Whether an effect adds nothing but confirmations of this member.
    public static boolean onlyConfirms(ReplicaId member, Effect<?, ?, ?> effect) {
        return effect.key().equals(KEY)
                && effect.effect() instanceof GrowOnlySet.Operation.Add(var elements)
                && elements.stream()
                        .allMatch(element ->
                                MoveFact.read(element) instanceof Decoded.Value<MoveFact>(var fact)
                                        && fact.phase() == Phase.CONFIRMED
                                        && fact.by().replica().equals(member));
    }

    /// An arrival is final: it wins over a concurrent new attempt of the same move.
    private boolean counts(MoveFact fact) {
        return fact.phase() == Phase.ARRIVED
                || fact.phase() != Phase.CONFIRMED && !hasArrived(fact.id());
    }

    /// Reads the words of [Phase#MOVED]: name, host, port, first and last slot of each shard.
    ///
    /// @throws IllegalArgumentException if they are no complete map
    public static List<Shard> shards(List<String> words) {
        var shards = new ArrayList<Shard>();
        for (var i = 0; i + 4 < words.size(); i += 5) {
            shards.add(
                    new Shard(
                            words.get(i),
                            words.get(i + 1),
                            Integer.parseInt(words.get(i + 2)),
                            Integer.parseInt(words.get(i + 3)),
                            Integer.parseInt(words.get(i + 4))));
        }
        return ShardMap.complete(shards);
    }

    /// The reverse of [#shards].
    public static List<String> words(List<Shard> shards) {
        return shards.stream()
                .flatMap(it -> Stream.of(it.name(), it.host(), it.port(), it.first(), it.last()))
                .map(Object::toString)
                .toList();
    }

    /// The fact that counts.
    public Optional<MoveFact> last() {
        return last;
    }

    /// That of the last fact; [Phase#CANCELLED] without one.
    public Phase phase() {
        return phase;
    }

    /// The highest attempt so far.
    public long attempt() {
        return facts.stream().mapToLong(MoveFact::attempt).max().orElse(0);
    }

    public boolean takesWrites() {
        return phase != Phase.HELD && takesReads();
    }

    /// Whether the node of this name refuses writes, in any phase.
    public boolean isReadOnly(String node) {
        var fact = ofNodes.get(node);
        return fact != null && fact.phase() == Phase.READ_ONLY;
    }

    /// The fact that changes [#isReadOnly] for the node that issues it.
    public MoveFact readOnly(boolean isReadOnly, Dot by) {
        var node = by.replica().name();
        var before = ofNodes.get(node);
        return new MoveFact(
                before == null ? 1 : before.attempt() + 1,
                node,
                isReadOnly ? Phase.READ_ONLY : Phase.WRITABLE,
                by,
                List.of());
    }

    public boolean takesReads() {
        return !hasMoved() && !isFilling();
    }

    /// Whether this is a new database before the switch.
    public boolean isFilling() {
        return phase == Phase.FILLING || phase == Phase.SEALED;
    }

    public boolean hasMoved() {
        return phase == Phase.MOVED;
    }

    /// The reason why clients can't write, in words.
    public Optional<String> obstacle() {
        if (takesWrites()) {
            return Optional.empty();
        }
        return Optional.of(hasMoved() ? redirection(Slots.NONE) : isFilling() ? FILLING : HELD);
    }

    /// The same as one of [#STATES].
    public Optional<String> state() {
        return obstacle().map(_ -> hasMoved() ? "moved" : isFilling() ? "filling" : "held");
    }

    public boolean hasArrived(String id) {
        return facts.stream()
                .anyMatch(fact -> fact.phase() == Phase.ARRIVED && fact.id().equals(id));
    }

    public boolean isConfirmedBy(ReplicaId member) {
        return last.isEmpty()
                || facts.stream()
                        .anyMatch(fact ->
                                fact.by().replica().equals(member) && fact.confirms(last.get()));
    }

    /// Whether a replica has made the last step, and the members that made earlier ones have seen
    /// it. Then it has all data that was imported through them, and they import no more.
    public boolean isLedBy(ReplicaId replica, Collection<ReplicaId> members) {
        return last.filter(fact -> fact.by().replica().equals(replica)).isPresent()
                && facts.stream()
                        .filter(fact -> fact.phase() != Phase.CONFIRMED)
                        .map(fact -> fact.by().replica())
                        .distinct()
                        .filter(other -> !other.equals(replica) && members.contains(other))
                        .allMatch(this::isConfirmedBy);
    }

    // --- the old database

    /// The shards of the new database, once this one has moved.
    public List<Shard> successors() {
        return successors;
    }

    /// The new owner of a slot; the first shard for a request without a slot.
    public Shard successor(int slot) {
        return successors.stream()
                .filter(shard -> shard.owns(slot))
                .findFirst()
                .orElseGet(successors::getFirst);
    }

    /// The reason why this database does not serve a slot after the move.
    public String redirection(int slot) {
        var owner = successor(slot);
        return owner.owns(slot)
                ? "this database has moved: slot %d belongs to shard %s at %s"
                        .formatted(slot, owner.name(), owner.address())
                : "this database has moved to " + owner.address();
    }

    // --- the new database

    /// The names of the shards and replicas of all databases that have moved here, and their
    /// [cuts][#cut].
    public List<String> former() {
        return List.copyOf(former);
    }

    public boolean hasFormer() {
        return !former.isEmpty();
    }

    /// Whether a database that has moved here had a shard of this name.
    public boolean hadShard(String name) {
        return former.contains(name);
    }

    /// An event in `clock` that a former database had lost with a forgotten replica.
    public Optional<Dot> cutOff(VectorClock clock) {
        if (cuts.isEmpty()) {
            return Optional.empty();
        }
        return cuts.keySet().stream()
                .filter(replica -> isCutOff(replica, clock))
                .findFirst()
                .map(replica -> new Dot(replica, clock.get(replica)));
    }

    private boolean isCutOff(ReplicaId replica, VectorClock clock) {
        return clock.get(replica) > cuts.getOrDefault(replica, Long.MAX_VALUE);
    }

    /// A clock of this database for one that may name replicas of a former one. The beginning of
    /// the move takes the place of their events, so that a watch from there misses no change. An
    /// event that is [cut off][#cutOff] stays, and has the clock refused.
    public VectorClock own(VectorClock clock) {
        if (former.isEmpty()) {
            return clock;
        }
        var own = clock;
        for (var replica : clock.replicas()) {
            if (former.contains(replica.toString()) && !isCutOff(replica, clock)) {
                own = own.cutTo(replica, 0).join(VectorClock.upTo(began()));
            }
        }
        return own;
    }

    private Dot began() {
        return facts.stream()
                .filter(fact -> fact.phase() != Phase.CONFIRMED)
                .findFirst()
                .orElseThrow()
                .by();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Move that
                && facts.equals(that.facts)
                && ofNodes.equals(that.ofNodes);
    }

    @Override
    public int hashCode() {
        return facts.hashCode();
    }

    @Override
    public String toString() {
        return last.map(MoveFact::toString).orElse("no move");
    }
}
