package io.minidote.near;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.VectorClock;
import io.minidote.near.NearRole.Kind;
import io.minidote.near.NearRole.Route;
import io.minidote.near.Stance.Claim;
import io.minidote.near.Stance.Stage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Single rules, as the member `b` sees them. `NearGroupsTest` in `sim` runs whole groups.
class ElectionTest implements Election.Output {

    private static final Claim OF_A = new Claim("a", 1, 1, Stage.SERVING, true);

    private final Election election = new Election("b", 1, 0, this);
    private final Set<String> connected = new TreeSet<>(List.of("a", "c"));
    private final Set<String> refusing = new TreeSet<>();
    private Fitness fitness = Fitness.FIT;
    private boolean forwards;
    private long now;

    @Override
    public void greet(String member, Stance stance, boolean asks) {
        forwards = stance.forwards();
    }

    @Override
    public void lost(String member) {}

    @Override
    public void resigned() {}

    @Override
    public void stalled() {}

    @BeforeEach
    void step() {
        now += Election.STEP.toNanos();
        election.pass(now);
        election.members(List.of("a", "c"), connected::contains, refusing::contains);
        election.decide(new Election.Facts(fitness, VectorClock.EMPTY, false, false));
    }

    /// Takes a greeting, and then a step.
    private void hear(String member, @Nullable Claim claim) {
        var isDirect = claim != null && !claim.node().equals(member);
        var stance = new Stance(1, Optional.ofNullable(claim), isDirect, true, Fitness.SHAKY);
        election.greeted(
                member, new NearMessage.Greeting(stance, List.of(), VectorClock.EMPTY, false));
        step();
    }

    private void refuse(String member) {
        connected.remove(member);
        refusing.add(member);
        step();
    }

    @Test
    void aTroubledPrimaryDoesNotClaimAgainBeforeItsSuccessor() {
        refuse("a");
        hear("c", null);
        var claim = election.claim().orElseThrow();
        election.moved(claim);
        hear("c", claim);
        assertThat(election.role().kind()).isEqualTo(Kind.PRIMARY);

        fitness = Fitness.TROUBLED;
        step();
        assertThat(election.role().kind()).isEqualTo(Kind.ENDING);
        election.settled(claim);
        step();
        assertThat(election.claim()).isEmpty();
    }

    @Test
    void aPrimaryBehindARefusingLinkIsFollowedThroughAMember() {
        hear("a", OF_A);
        refuse("a");
        hear("c", OF_A);
        assertThat(election.role().kind()).isEqualTo(Kind.GATHERING);

        for (var i = 0; i < 10; i++) {
            hear("c", OF_A);
        }
        assertThat(election.role().route()).isEqualTo(new Route("a", "c", 1));
    }

    @Test
    void aFollowerForwardsNoMoreBeforeItGivesItsPrimaryUp() {
        hear("a", OF_A);
        assertThat(forwards).isTrue();
        for (var i = 0; i < 20; i++) {
            step();
        }
        assertThat(forwards).isFalse();
        assertThat(election.role().kind()).isEqualTo(Kind.FOLLOWER);
    }

    @Test
    void aMemberLeavesAGatheringClaimOnlyForAServingOne() {
        var ofC = new Claim("c", 1, 1, Stage.GATHERING, false);
        hear("c", ofC);
        hear("a", new Claim("a", 1, 1, Stage.GATHERING, true));
        assertThat(election.claim()).contains(ofC);

        hear("a", OF_A);
        assertThat(election.claim()).contains(OF_A);
    }

    @Test
    void aNewConnectionLeadsToThePrimaryOnlyAfterItsGreeting() {
        hear("a", OF_A);
        election.disconnected("a");
        step();
        assertThat(election.role()).isEqualTo(NearRole.SEEKING);

        hear("a", OF_A);
        assertThat(election.role().kind()).isEqualTo(Kind.FOLLOWER);
    }

    @Test
    void aClaimThatWasGivenUpIsNotFollowedThroughAMember() {
        hear("a", OF_A);
        hear("c", OF_A);
        hear("a", null);
        election.part("a", false);
        step();
        assertThat(election.role().kind()).isEqualTo(Kind.GATHERING);
    }

    @Test
    void aMemberThatRefusesNoMoreMayHaveAPrimaryOfItsOwn() {
        refuse("a");
        assertThat(election.down()).containsExactly("a");

        refusing.clear();
        step();
        assertThat(election.down()).isEmpty();
        assertThat(election.outOfReach()).containsExactly("a");

        connected.add("a"); // it reads its data, and does not greet yet
        step();
        assertThat(election.down()).containsExactly("a");
    }
}
