package io.minidote.near;

import io.minidote.clock.VectorClock;
import io.minidote.near.NearRole.Route;
import io.minidote.near.Stance.Claim;
import io.minidote.near.Stance.Stage;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Chooses the primary of a group. There are no terms and no votes, so each side of a partition has
/// one.
///
/// 1. A member follows the best claim that it hears, directly or through one member. A primary
///    yields to a better claim. So a returning node never displaces a primary with followers.
/// 2. Without a claim, the fittest member makes one; among equals the first by name.
/// 3. A claimant serves when all present members follow it, and it has their data. A member does
///    not leave one gathering claim for another, so two claimants can't both count it.
/// 4. A member is absent after [#SILENCE], or when its machine refuses connections.
/// 5. A node that has not greeted for the [#LEASE] resigns: the others may have given it up.
///
/// Each step begins with [#pass], takes any inputs, and ends with [#decide]. All times are
/// nanoseconds since any beginning.
public final class Election {

    /// The longest time between two steps while the group has other members.
    public static final Duration STEP = Duration.ofMillis(100);

    /// It also limits each wait of a claim.
    static final long SILENCE = Duration.ofSeconds(3).toNanos();

    public static final long LEASE = Duration.ofMillis(2_500).toNanos();

    private static final long GREETING = Duration.ofMillis(500).toNanos();

    /// A member forwards only to a primary that it has heard within this time. So it has ceased
    /// when the others give a silent primary up.
    private static final long FORWARDING = Duration.ofSeconds(2).toNanos();

    /// All members notice within this time that a process has ended. If one hears it later, only a
    /// link refuses connections.
    private static final long NOTICE = Duration.ofSeconds(1).toNanos();

    private static final long SHAKY = Duration.ofMinutes(1).toNanos();

    /// The consequences of a step that its [#role] does not show.
    public interface Output {

        void greet(String member, Stance stance, boolean asks);

        /// A member has fallen silent, or its process has ended.
        void lost(String member);

        /// This node has given its claim up without finishing its writes.
        void resigned();

        /// This node has stood still, so the members may have ended its tunnels.
        void stalled();
    }

    /// The facts about its node on which a decision rests.
    ///
    /// @param fitness never [Fitness#SHAKY]
    /// @param clock that of its view
    /// @param isMeasuring whether the group may still lack members
    /// @param awaitsCopies whether replies wait for followers
    public record Facts(
            Fitness fitness, VectorClock clock, boolean isMeasuring, boolean awaitsCopies) {}

    private static final class Member {

        /// By [#running].
        long heardAt;

        boolean isConnected;

        /// Whether it has greeted on this connection. Until then it may be a new process, which
        /// reads its data and answers no tunnel.
        boolean hasGreeted;

        /// From a refused connection until its next greeting.
        boolean isDown;

        long downAt;

        /// Whether the latest connection was refused.
        boolean refuses;

        /// Whether an operator cuts its link, at that member or at this one.
        boolean hasParted;

        boolean isCut;
        boolean wasHeard = true;
        boolean isGreetingDue = true;
        boolean isAsked = true;

        /// Null from its absence until its next greeting.
        @Nullable Stance told;

        VectorClock clock = VectorClock.EMPTY;

        /// The latest own claim that it has told, and the latest that it has given up.
        @Nullable Claim claimed;

        @Nullable Claim givenUp;

        /// Its clock when it began to follow the claim that gathers here.
        @Nullable VectorClock needed;
    }

    /// A claim of another node, and the member that has told it.
    private record Offer(Claim claim, String via) {
        static final Comparator<Offer> RANK =
                Comparator.comparing(Offer::claim, Claim.RANK)
                        .thenComparing(Offer::via, Comparator.reverseOrder());
    }

    private final String self;
    private final Output output;
    private final Map<String, Member> members = new TreeMap<>();
    private long run;
    private long now;

    /// The time without this node's own pauses, in which it could hear no member.
    private long running;

    private long greetedAt;
    private long shakyAt;
    private long claims;

    /// At most one of these two is present.
    private @Nullable Claim own;

    private @Nullable Offer followed;

    /// The begin of the own claim's stage, by [#running].
    private long stageBegan;

    /// The latest claims for which the door has reported [#moved] and [#settled].
    private @Nullable Claim moved;

    private @Nullable Claim settled;
    private Stance stance;

    /// @param run a random number
    public Election(String self, long run, long now, Output output) {
        this.self = self;
        this.run = run;
        this.now = now;
        this.output = output;
        greetedAt = now;
        shakyAt = now;
        stance = new Stance(run, Optional.empty(), false, false, Fitness.LOADING);
    }

    // --- inputs

    /// Begins a step.
    public void pass(long time) {
        running += Math.min(time - now, 2 * STEP.toNanos());
        now = time;
        if (now - greetedAt > LEASE && hasCompany()) {
            run++;
            shakyAt = now;
            greetedAt = now;
            resign();
            output.stalled();
        }
    }

    /// Sets the other members of the group. A new one has [#SILENCE] for its first greeting.
    ///
    /// @param isDown whether the machine of a member refuses connections
    public void members(
            Collection<String> names, Predicate<String> isConnected, Predicate<String> isDown) {
        members.keySet().retainAll(names);
        for (var name : names) {
            var member = members.get(name);
            if (member == null) {
                member = new Member();
                member.heardAt = running;
                members.put(name, member);
            }
            if (isConnected.test(name) && !member.isConnected) {
                member.isGreetingDue = true;
                member.isAsked = true;
                member.isCut = false;
            }
            member.isConnected = isConnected.test(name);
            member.hasGreeted &= member.isConnected;
            member.refuses = !member.isConnected && isDown.test(name);
            if (member.refuses && !member.isDown) {
                member.isDown = true;
                member.downAt = running;
            }
        }
    }

    /// The link to a member has ended, although it may be back at the next [#members].
    public void disconnected(String name) {
        var member = members.get(name);
        if (member != null) {
            member.isConnected = false;
            member.hasGreeted = false;
        }
    }

    /// A greeting counts only while the link works in both directions.
    public void greeted(String name, NearMessage.Greeting greeting) {
        var member = members.get(name);
        if (member != null && member.isConnected && !member.isCut) {
            member.isGreetingDue |= greeting.asks() || member.told == null;
            member.heardAt = running;
            member.isDown = false;
            member.hasParted = false;
            member.told = greeting.stance();
            member.clock = greeting.clock();
            member.hasGreeted = true;
            if (member.claimed != null && !greeting.stance().follows(member.claimed)) {
                member.givenUp = member.claimed;
            }
            member.claimed =
                    greeting.stance().claim().filter(it -> it.node().equals(name)).orElse(null);
        }
    }

    /// Counts a member as absent at once, but keeps its tunnels.
    ///
    /// @param isCut whether this node cuts the link. It then ignores the member until they connect
    ///   again
    public void part(String name, boolean isCut) {
        var member = members.get(name);
        if (member != null) {
            member.hasParted = true;
            member.isCut |= isCut;
        }
    }

    /// The subscribers of this node have arrived at a claimant.
    public void moved(Claim claim) {
        moved = claim;
    }

    /// The writes that began under an own claim are on disk.
    public void settled(Claim claim) {
        settled = claim;
    }

    // --- the decision

    /// Ends a step.
    public void decide(Facts facts) {
        var fitness =
                facts.fitness() == Fitness.FIT && now - shakyAt < SHAKY
                        ? Fitness.SHAKY
                        : facts.fitness();
        noteAbsences();
        var best = bestOffer();
        if (own != null) {
            endIfDue(best, fitness, facts.awaitsCopies());
        }
        if (own == null && best == null && !facts.isMeasuring() && isFirst(fitness)) {
            own = new Claim(self, run, ++claims, Stage.GATHERING, false);
            stageBegan = running;
            members.values().forEach(member -> member.needed = null);
        }
        if (own != null && own.stage() == Stage.GATHERING && hasGathered(own, facts.clock())) {
            enter(own, Stage.SERVING);
        }
        followed = own == null ? best : null;
        greet(stance(fitness));
    }

    private void noteAbsences() {
        members.forEach((name, member) -> {
            if (member.wasHeard && !isHeard(member)) {
                output.lost(name);
            }
            member.wasHeard = isHeard(member);
            member.told = isPresent(member) ? member.told : null;
        });
    }

    private boolean isHeard(Member member) {
        return !member.isDown && running - member.heardAt < SILENCE;
    }

    private boolean isPresent(Member member) {
        return isHeard(member) && !member.hasParted;
    }

    private @Nullable Offer bestOffer() {
        var rank =
                Comparator.comparing((Offer offer) -> offer.claim().stage())
                        .thenComparing(this::gathersThisNode)
                        .thenComparing(Offer.RANK);
        Offer best = null;
        for (var each : members.entrySet()) {
            var told = each.getValue().told;
            var claim = told == null ? null : told.claim().orElse(null);
            if (told != null
                    && claim != null
                    && (claim.node().equals(each.getKey())
                            || told.forwards() && isOutOfReach(claim, each.getValue().heardAt))) {
                var offer = new Offer(claim, each.getKey());
                best = best == null || rank.compare(offer, best) > 0 ? offer : best;
            }
        }
        return best;
    }

    private boolean gathersThisNode(Offer offer) {
        return offer.claim().stage() == Stage.GATHERING && stance.follows(offer.claim());
    }

    /// Whether a claim may still hold, although this node does not hear its claimant.
    ///
    /// @param toldAt the time of the greeting that names it, by [#running]
    private boolean isOutOfReach(Claim claim, long toldAt) {
        var member = members.get(claim.node());
        return member != null
                && (member.givenUp == null || !member.givenUp.is(claim))
                && !isPresent(member)
                && (!member.isDown || toldAt - member.downAt >= NOTICE);
    }

    /// Whether a member could make a claim: it follows none, or one that it is about to lose, or
    /// one that this node hears itself.
    private boolean isFree(Member member, Stance told) {
        return told.claim().filter(it -> isOutOfReach(it, member.heardAt)).isEmpty();
    }

    private void endIfDue(@Nullable Offer best, Fitness fitness, boolean awaitsCopies) {
        var claim = claim().orElseThrow();
        if (claim.stage() == Stage.ENDING) {
            if (settled != null && settled.is(claim) && !awaitsCopies) {
                own = null;
            } else if (running - stageBegan >= SILENCE) {
                resign();
            }
        } else if (best != null && Claim.RANK.compare(best.claim(), claim) > 0
                || hasSuccessor(fitness)) {
            if (claim.stage() == Stage.GATHERING) {
                own = null;
            } else {
                enter(claim, Stage.ENDING);
            }
        }
    }

    private boolean hasSuccessor(Fitness fitness) {
        return members.values().stream()
                .anyMatch(it ->
                        it.told != null
                                && fitness.yieldsTo(it.told.fitness())
                                && isFree(it, it.told));
    }

    private void enter(Claim claim, Stage stage) {
        own = new Claim(self, claim.run(), claim.number(), stage, false);
        stageBegan = running;
    }

    private void resign() {
        if (own != null) {
            own = null;
            output.resigned();
        }
    }

    /// Whether every present member has greeted, and no free one comes before this one.
    private boolean isFirst(Fitness fitness) {
        return fitness.isAble()
                && members.entrySet().stream()
                        .noneMatch(each -> {
                            var told = each.getValue().told;
                            if (told == null) {
                                return isPresent(each.getValue());
                            }
                            var order = told.fitness().compareTo(fitness);
                            return isFree(each.getValue(), told)
                                    && (order < 0
                                            || order == 0 && each.getKey().compareTo(self) < 0);
                        });
    }

    private boolean hasGathered(Claim claim, VectorClock clock) {
        var isComplete = moved != null && moved.is(claim);
        for (var member : members.values()) {
            var told = member.told;
            if (member.needed == null && told != null && told.follows(claim) && told.hasMoved()) {
                // A member that loads has confirmed no write, and may be unable to send any.
                member.needed =
                        told.fitness() == Fitness.LOADING ? VectorClock.EMPTY : member.clock;
            }
            isComplete &=
                    !isPresent(member) || member.needed != null && clock.covers(member.needed);
        }
        return isComplete || running - stageBegan >= SILENCE;
    }

    private Stance stance(Fitness fitness) {
        var claim = claim();
        return new Stance(
                run,
                claim,
                forwards(fitness),
                claim.isPresent() && moved != null && moved.is(claim.get()),
                fitness);
    }

    /// A stopping node still names a gathering claim, so that a rival behind a cut link yields.
    private boolean forwards(Fitness fitness) {
        var gathers = followed != null && followed.claim().stage() == Stage.GATHERING;
        return (gathers || fitness != Fitness.STOPPING)
                && copiesFor()
                        .map(members::get)
                        .filter(it -> it.hasGreeted && running - it.heardAt < FORWARDING)
                        .isPresent();
    }

    private void greet(Stance next) {
        var isForAll = !next.equals(stance) || now - greetedAt >= GREETING;
        stance = next;
        greetedAt = isForAll ? now : greetedAt;
        members.forEach((name, member) -> {
            if ((isForAll || member.isGreetingDue) && member.isConnected && !member.isCut) {
                output.greet(name, next, member.isAsked);
                member.isGreetingDue = false;
                member.isAsked = false;
            }
        });
    }

    // --- results

    /// The claim that this node makes or follows.
    public Optional<Claim> claim() {
        var claim = own;
        if (claim == null) {
            return Optional.ofNullable(followed).map(Offer::claim);
        }
        var isFollowed =
                members.values().stream().anyMatch(it -> it.told != null && it.told.follows(claim));
        return Optional.of(new Claim(self, claim.run(), claim.number(), claim.stage(), isFollowed));
    }

    public NearRole role() {
        if (own != null) {
            return NearRole.of(
                    switch (own.stage()) {
                        case ENDING -> NearRole.Kind.ENDING;
                        case GATHERING -> NearRole.Kind.GATHERING;
                        case SERVING -> NearRole.Kind.PRIMARY;
                    });
        }
        if (!stance.fitness().isAble()) {
            return NearRole.of(NearRole.Kind.WITHDRAWN);
        }
        var offer = followed;
        var via = offer == null ? null : members.get(offer.via());
        return offer == null
                        || via == null
                        || !via.hasGreeted
                        || offer.claim().stage() == Stage.ENDING
                ? NearRole.SEEKING
                : new NearRole(
                        NearRole.Kind.FOLLOWER,
                        new Route(offer.claim().node(), offer.via(), offer.claim().run()));
    }

    /// The member that has to learn of each copy here: the claimant, if this node hears it.
    public Optional<String> copiesFor() {
        return Optional.ofNullable(followed)
                .filter(it -> it.via().equals(it.claim().node()))
                .map(Offer::via);
    }

    /// The followers of this node that count as copies, with the clocks of their greetings.
    public Map<String, VectorClock> followers() {
        var followers = new TreeMap<String, VectorClock>();
        members.forEach((name, member) -> {
            var told = member.told;
            if (own != null && told != null && told.follows(own) && told.fitness().isAble()) {
                followers.put(name, member.clock);
            }
        });
        return followers;
    }

    /// The ways to the members that are present, and have greeted.
    public List<Route> present() {
        return members.entrySet().stream()
                .<Route>mapMulti((each, routes) -> {
                    var told = each.getValue().told;
                    if (told != null) {
                        routes.accept(new Route(each.getKey(), each.getKey(), told.run()));
                    }
                })
                .toList();
    }

    /// The members that may have a primary of their own.
    public List<String> outOfReach() {
        return names(member -> !isPresent(member) && !isStillDown(member));
    }

    /// The members that are not heard. A test cut at their end leaves their links connected.
    public List<String> silent() {
        return names(member -> !isHeard(member));
    }

    /// The members whose processes have ended, or have not greeted since their start.
    public List<String> down() {
        return names(Election::isStillDown);
    }

    private static boolean isStillDown(Member member) {
        return member.refuses || member.isDown && member.isConnected;
    }

    private List<String> names(Predicate<Member> condition) {
        return members.entrySet().stream()
                .filter(each -> condition.test(each.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Whether another member is present, and so would replace this node after a stall.
    public boolean hasCompany() {
        return members.values().stream().anyMatch(this::isPresent);
    }

    public boolean hasOwnClaim() {
        return own != null;
    }

    /// Whether a stopping node has to stay: it finishes its writes, or the next primary may lack
    /// its data.
    public boolean isNeeded() {
        var stage = claim().map(Claim::stage).orElse(null);
        return own != null && stage == Stage.ENDING
                || stage != Stage.SERVING
                        && members.values().stream()
                                .anyMatch(it -> it.told != null && it.told.fitness().isAble());
    }

    /// The time of the latest greeting to all members.
    public long greetedAt() {
        return greetedAt;
    }

    public long run() {
        return run;
    }

    /// Whether a primary serves, and no present member has lost its connection.
    public boolean isCalm() {
        return claim().filter(it -> it.stage() == Stage.SERVING).isPresent()
                && members.values().stream().allMatch(it -> it.isConnected || !isPresent(it));
    }
}
