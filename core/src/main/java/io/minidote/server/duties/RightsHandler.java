package io.minidote.server.duties;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Key;
import io.minidote.replica.Change;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.DueChanges;
import io.minidote.server.data.EdgeRights;
import io.minidote.server.data.Issuer;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.data.RightsDemand;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import io.minidote.state.Location;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Moves the rights of bounded counters to the replicas whose clients need them.
///
/// A client that wants to spend more than this replica may spend is refused at once, and the
/// replica requests the missing rights from others. They hand rights over in transactions of their
/// own. So a grant is on disk and arrives once, and a lost request has no effect.
///
/// A replica keeps rights that its own clients have just been refused. If two replicas want the
/// same rights and neither has enough, the first one in the order of replicas gets them and keeps
/// them for a while, so that rights don't bounce. Example: three replicas have one right each, and
/// at each a client wants two. The third replica gives its right to the first that asks; the second
/// gives to the first. That one can then spend two.
///
/// A leaving replica hands over all its rights. The heir of an ended replica shares out the rights
/// of that one among the hubs: [io.minidote.membership.Membership#heir].
public final class RightsHandler {

    /// The time between two steps of an heir, in which the writer serves clients.
    private static final Duration PAUSE = Duration.ofMillis(20);

    /// A leaving replica takes no updates, so it makes this many steps at once.
    private static final int LEAVING_STEPS = 20;

    private final ReplicaId self;
    private final Settings settings;
    private final LifeState life;
    private final Presence peers;
    private final Times time;
    private final Known knowledge;
    private final Contents data;
    private final ReplicaOutput output;
    private final RightsDemand rightsDemand;
    private final Issuer issuer;

    /// The ended replicas whose rights this one has shared out.
    private final Set<ReplicaId> sharedOut = new HashSet<>(); // never iterated

    /// The time of the next search for rights to share out.
    private Instant nextLook = Instant.EPOCH;

    private @Nullable RightsSweep inheritance;
    private @Nullable RightsSweep departure;

    public RightsHandler(
            ReplicaId self,
            Settings settings,
            LifeState life,
            Presence peers,
            Times time,
            Known knowledge,
            Contents data,
            ReplicaOutput output,
            RightsDemand rightsDemand,
            Issuer issuer) {
        this.self = self;
        this.settings = settings;
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.output = output;
        this.rightsDemand = rightsDemand;
        this.issuer = issuer;
    }

    private static Key<BoundedCounter, BoundedCounter.Operation, BoundedCounter.Effect> key(
            Bytes bucket, Bytes key) {
        return new Key<>(bucket, key, BoundedCounter.TYPE);
    }

    private BoundedCounter at(Location counter) {
        return data.get(key(counter.bucket(), counter.key()));
    }

    /// Whether this replica may issue transactions.
    private boolean writes() {
        return life.may(Work.DECIDE) && data.membership().remains(self);
    }

    // --- asking

    public void tick() {
        if (!rightsDemand.isEmpty()) {
            rightsDemand.pass(time.steady());
            ask(rightsDemand.all());
        }
        inherit();
    }

    /// Requests the rights that clients have been refused since the last call.
    public void askForNews() {
        if (!rightsDemand.isEmpty()) {
            ask(rightsDemand.takeNews());
        }
    }

    private void ask(List<Location> counters) {
        if (writes()) {
            counters.forEach(this::ask);
        }
    }

    /// Requests the rights that pending requests will not bring: first from the members asked least
    /// often, then from those with the most rights. If all together have too few, nothing is
    /// requested.
    private void ask(Location counter) {
        var state = at(counter);
        var lacking = rightsDemand.at(counter) - state.spendable(self);
        if (lacking <= 0) {
            return;
        }
        var holders = new ArrayList<>(others());
        holders.removeIf(each -> available(state, each) == 0);
        holders.sort(
                Comparator.<ReplicaId, Boolean>comparing(each -> !isAsked(counter, each))
                        .thenComparingInt(each -> rightsDemand.timesAsked(counter, each))
                        .thenComparing(each -> available(state, each), Comparator.reverseOrder()));
        var questions = new ArrayList<Question>();
        for (var holder : holders) {
            if (lacking > 0) {
                var n = Math.min(lacking, available(state, holder));
                questions.add(new Question(holder, n));
                lacking -= n;
            }
        }
        if (lacking == 0) {
            questions.forEach(question -> ask(counter, question));
        }
    }

    /// The rights that a request to `holder` can bring. An uplink fetches those of the other hubs.
    private long available(BoundedCounter state, ReplicaId holder) {
        if (!peers.isEdge() || peers.isEdge(holder)) {
            return state.spendable(holder);
        }
        var sum = 0L;
        for (var hub : data.membership().hubs()) {
            sum += Math.min(state.spendable(hub), Long.MAX_VALUE - sum);
        }
        return sum;
    }

    private record Question(ReplicaId to, long n) {}

    private boolean isAsked(Location counter, ReplicaId holder) {
        return rightsDemand.isAsked(counter, holder, time.steady());
    }

    private void ask(Location counter, Question question) {
        if (!isAsked(counter, question.to())) {
            rightsDemand.asked(counter, question.to(), time.steady());
            var known = data.delivered().get(question.to());
            output.holdSend(
                    question.to().name(),
                    new PeerMessage.AskForRights(
                            counter.bucket(), counter.key(), question.n(), known));
        }
    }

    /// The other reachable members.
    private SortedSet<ReplicaId> others() {
        var others = new TreeSet<>(peers.heardMembers());
        others.remove(self);
        return others;
    }

    // --- giving

    /// Handles the request of a peer for rights.
    public void asked(ReplicaId from, PeerMessage.AskForRights question) {
        var counter = new Location(question.bucket(), question.key());
        var state = at(counter);
        if (!writes()
                || !data.membership().remains(from)
                || state.lastGiven(from, self) > question.known()
                || peers.isEdge(from)
                        && !EdgeRights.isOpen(data.membership().scope(from), counter)) {
            return;
        }
        if (peers.serves(from) && state.spendable(self) < question.n()) {
            rightsDemand.addForEdge(counter, question.n(), time.steady());
            return; // the edge asks again
        }
        var n =
                share(
                        state.spendable(self),
                        peers.isEdge(from)
                                ? rightsDemand.ofClients(counter)
                                : rightsDemand.at(counter),
                        question.n(),
                        from.compareTo(self) < 0);
        if (n > 0) {
            if (peers.isEdge(from) && rightsDemand.ofClients(counter) == 0) {
                rightsDemand.remove(counter);
            }
            var share =
                    new Change<>(
                            key(counter.bucket(), counter.key()),
                            new BoundedCounter.Operation.HandOver(self, from, n));
            var _ = issuer.commit(DueChanges.of(Work.DECIDE, List.of(share)));
        }
    }

    /// How many rights to give: the missing ones, or half of those that are idle here if that is
    /// more, so that not every single one has to be requested.
    ///
    /// @param has rights of this replica
    /// @param wanted rights that its clients want to spend
    /// @param lacking rights that the other replica lacks
    /// @param first whether the other replica is first in the order of replicas
    public static long share(long has, long wanted, long lacking, boolean first) {
        var isEnough = wanted <= has;
        var spare = isEnough ? has - wanted : first ? has : 0;
        return Math.min(spare, Math.max(lacking, isEnough ? spare / 2 : 0));
    }

    // --- handing over all rights

    /// Drops the progress of an earlier attempt to leave.
    public void beginLeave() {
        departure = null;
    }

    /// Hands over the next rights of this replica, which is leaving.
    public RightsSweep.Result leave() {
        if (departure == null) {
            departure = new RightsSweep(new TreeSet<>(List.of(self)), data, output, issuer);
        }
        var result = RightsSweep.Result.MORE;
        for (var i = 0; i < LEAVING_STEPS && result == RightsSweep.Result.MORE; i++) {
            var hubs = new TreeSet<>(peers.heardHubs());
            hubs.remove(self);
            result = departure.step(List.copyOf(hubs));
        }
        return result;
    }

    /// Shares out the rights of ended replicas whose heir this replica is.
    private void inherit() {
        var ended = new TreeSet<ReplicaId>();
        for (var replica : data.membership().ended()) {
            if (!sharedOut.contains(replica) && isHeirOf(replica)) {
                ended.add(replica);
            }
        }
        if (ended.isEmpty()
                || !writes()
                || !peers.hasListened()
                || time.steady().isBefore(nextLook)) {
            return;
        }
        if (inheritance == null || !inheritance.holders.equals(ended)) {
            inheritance = new RightsSweep(ended, data, output, issuer);
        }
        var result = inheritance.step(List.copyOf(peers.heardHubs()));
        nextLook =
                time.steady()
                        .plus(
                                result == RightsSweep.Result.MORE
                                        ? PAUSE
                                        : settings.limits().retryAfter());
        if (result == RightsSweep.Result.DONE) {
            sharedOut.addAll(ended);
        }
    }

    /// Whether no next step of an heir is due soon.
    public boolean isIdle(Duration soon) {
        return !time.steady().isBefore(nextLook) || time.steady().plus(soon).isBefore(nextLook);
    }

    private boolean isHeirOf(ReplicaId ended) {
        return data.membership()
                .heir(ended, knowledge.stableAmongHubs())
                .filter(self::equals)
                .isPresent();
    }
}
