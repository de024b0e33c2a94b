package io.minidote.near;

import io.minidote.clock.VectorClock;
import io.minidote.near.NearRole.Kind;
import io.minidote.near.NearRole.Route;
import io.minidote.near.Stance.Claim;
import io.minidote.near.Stance.Stage;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps the order of a hub's step in its group: [Nearness] finds the members, the [Election]
/// decides, and the [Host] carries that out.
///
/// Each step is [#begin], any inputs, and [#finish]. All times are nanoseconds since any beginning.
public final class NearSteps {

    /// The time between two steps while something is awaited.
    public static final Duration HURRY = Duration.ofMillis(15);

    /// The same without other members.
    public static final Duration REST = Duration.ofMillis(500);

    private static final long BETWEEN_CHECKS = Duration.ofSeconds(1).toNanos();

    /// The node of a member, or its simulation. No method may block.
    public interface Host {

        /// The other hubs of the cluster.
        Collection<String> hubs();

        boolean isConnected(String hub);

        /// Whether the machine of a hub has refused the latest connection.
        boolean isDown(String hub);

        /// That of the newest view.
        VectorClock clock();

        /// Whether replies wait for followers.
        boolean awaitsCopies();

        /// Keeps the near hubs for the next start.
        void store(List<String> near);

        void send(String hub, NearMessage message);

        /// Sends a [NearMessage.Probe] with the present time.
        void probe(String hub);

        /// Ends the tunnels that use the link to a member.
        void lost(String member);

        /// Sends a piece through each tunnel that passes a third member. No link of this node shows
        /// that its other end is gone.
        void checkForwarded();

        /// Ends the waits for copies with an unknown result, and the connections of the clients.
        void resigned();

        /// Ends all tunnels, and takes only those for a new run.
        void stalled(long run);

        /// Steps the [CopyWaits], and then shows the rest to other threads.
        void carryOut(Decision decision, long now);

        /// Runs an input in a later step, when the subscribers have arrived at the claimant.
        void gather(Runnable input);

        /// Runs an input in a later step, when all writes that have begun are on disk.
        void settle(Runnable input);

        /// A member has begun to follow this node.
        void followedBy(Route member);
    }

    /// The result of a step.
    ///
    /// @param followers those that count as copies, with events that they have
    /// @param copiesFor the member that has to learn of each copy here
    /// @param present the ways to the members that have greeted
    /// @param counted the hubs whose echoes have [NearMessage.Echo#isMember]
    /// @param silent the members to which no tunnel leads, even if their links are connected
    public record Decision(
            Lease lease,
            Map<String, VectorClock> followers,
            Optional<String> copiesFor,
            List<Route> present,
            Set<String> counted,
            List<String> silent) {

        public boolean serves() {
            return lease.role().kind() == Kind.PRIMARY;
        }
    }

    private final Host host;
    private final Nearness nearness;
    private final Election election;
    private long now;
    private long checkedAt;
    private SortedSet<String> group = new TreeSet<>();
    private Set<String> followers = Collections.emptySet();
    private List<String> stored;
    private @Nullable Claim claim;

    /// @param limit `peer.near`
    /// @param stored the hubs of the latest [Host#store]
    /// @param run a random number
    public NearSteps(
            String self, Duration limit, List<String> stored, long run, long now, Host host) {
        this.stored = stored;
        this.host = host;
        this.now = now;
        checkedAt = now;
        nearness = new Nearness(self, limit, stored);
        election = new Election(self, run, now, new Consequences());
    }

    public void begin(long time) {
        now = time;
        election.pass(now);
        followGroup();
    }

    private void followGroup() {
        nearness.hubs(host.hubs(), host::isConnected, now);
        group = nearness.group();
        election.members(group, host::isConnected, host::isDown);
    }

    // --- inputs

    /// @param arrived the time at which the link has delivered it
    public void echoed(String hub, NearMessage.Echo echo, long arrived) {
        nearness.echoed(hub, echo, arrived);
    }

    public void greeted(String hub, NearMessage.Greeting greeting) {
        nearness.greeted(hub, greeting.near(), now);
        followGroup();
        election.greeted(hub, greeting);
    }

    public void disconnected(String hub) {
        election.disconnected(hub);
    }

    /// See [Election#part].
    public void part(String hub, boolean isCut) {
        election.part(hub, isCut);
    }

    // --- the decision

    /// @param fitness never [Fitness#SHAKY]
    /// @return the longest time until the next step
    public Duration finish(Fitness fitness) {
        followGroup();
        nearness.takeDue(now).forEach(host::probe);
        var near = nearness.toStore().orElse(stored);
        if (!near.equals(stored)) {
            stored = near;
            host.store(near);
        }
        var isMeasuring =
                nearness.isMeasuring(
                        now,
                        hub -> group.contains(hub) || host.isDown(hub) && !host.isConnected(hub));
        election.decide(
                new Election.Facts(fitness, host.clock(), isMeasuring, host.awaitsCopies()));
        var decision =
                new Decision(
                        new Lease(
                                election.role(),
                                election.hasCompany(),
                                election.greetedAt() + Election.LEASE),
                        election.followers(),
                        election.copiesFor(),
                        election.present(),
                        nearness.counted(),
                        election.silent());
        host.carryOut(decision, now);
        followClaim(decision.lease().role());
        welcome(decision);
        if (now - checkedAt >= BETWEEN_CHECKS) {
            checkedAt = now;
            host.checkForwarded();
        }
        if (isMeasuring || nearness.hasDoubts() || !election.isCalm()) {
            return HURRY;
        }
        return group.isEmpty() ? REST : Election.STEP;
    }

    /// Asks the host for its part in a stage that has just begun.
    private void followClaim(NearRole role) {
        var before = claim;
        var next = election.claim().orElse(null);
        claim = next;
        if (next == null || before != null && before.is(next) && before.stage() == next.stage()) {
            return;
        }
        if (next.stage() == Stage.GATHERING) {
            host.gather(whileFollowed(next, election::moved));
        } else if (role.kind() == Kind.ENDING) {
            host.settle(whileFollowed(next, election::settled));
        }
    }

    /// The host may finish its part for an earlier claim after that for the present one.
    private Runnable whileFollowed(Claim asked, Consumer<Claim> input) {
        return () -> {
            if (claim != null && claim.is(asked)) {
                input.accept(asked);
            }
        };
    }

    private void welcome(Decision decision) {
        for (var route : decision.present()) {
            if (decision.followers().containsKey(route.member())
                    && !followers.contains(route.member())) {
                host.followedBy(route);
            }
        }
        followers = decision.followers().keySet();
    }

    /// Follows the last step. The members of a node without a claim need not wait for its silence.
    public void end() {
        if (!election.hasOwnClaim()) {
            election.present()
                    .forEach(route -> host.send(route.member(), new NearMessage.Farewell(false)));
        }
    }

    // --- results

    /// The other members of the group.
    public SortedSet<String> group() {
        return Collections.unmodifiableSortedSet(group);
    }

    /// The member that serves.
    public Optional<String> primary() {
        return election.claim().filter(it -> it.stage() == Stage.SERVING).map(Claim::node);
    }

    /// See [Election#isCalm].
    public boolean isCalm() {
        return election.isCalm();
    }

    /// See [Election#isNeeded].
    public boolean isNeeded() {
        return election.isNeeded();
    }

    /// See [NearStatus#absent].
    public List<String> absent() {
        return election.outOfReach();
    }

    /// See [NearStatus#down].
    public List<String> down() {
        return election.down();
    }

    /// See [NearStatus#distant].
    public SortedMap<String, String> distant() {
        return nearness.distant();
    }

    private final class Consequences implements Election.Output {

        @Override
        public void greet(String member, Stance stance, boolean asks) {
            host.send(
                    member, new NearMessage.Greeting(stance, nearness.near(), host.clock(), asks));
        }

        @Override
        public void lost(String member) {
            host.lost(member);
        }

        @Override
        public void resigned() {
            host.resigned();
        }

        @Override
        public void stalled() {
            host.stalled(election.run());
        }
    }
}
