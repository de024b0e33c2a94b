package io.minidote.server.life;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Invariant.InvariantBroken;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LifeTest implements LifeContext {

    private static final ReplicaId SELF = new ReplicaId("a", 1);

    private static final VectorClock WRITES = VectorClock.EMPTY.with(SELF, 5);

    private record Asked() implements CallId {}

    private final List<Action> actions = new ArrayList<>();
    private final Life life = new Life(SELF, this);
    private Membership members = Membership.NONE.founded(1, SELF);
    private boolean isChecked = true;
    private boolean isNameInUse;

    @Override
    public String progress() {
        return life.step();
    }

    @Override
    public Membership membership() {
        return members;
    }

    @Override
    public boolean isIdentityChecked() {
        return isChecked;
    }

    @Override
    public boolean isNameInUse() {
        return isNameInUse;
    }

    @Override
    public boolean isCopy() {
        return false;
    }

    @Override
    public Optional<VectorClock> ownWrites() {
        return Optional.of(WRITES);
    }

    @Override
    public void emit(Action action) {
        actions.add(action);
    }

    @BeforeEach
    void becomeAMember() {
        life.begin(members);
    }

    private Set<Work> forbidden() {
        var all = EnumSet.allOf(Work.class);
        all.removeIf(life.permits()::allow);
        return all;
    }

    private void beginLeave() {
        life.beginLeave(new Leave(new Asked(), Instant.MAX, VectorClock.EMPTY, false));
    }

    @Test
    void aMemberMayDoAllWorkAndKeepsItsPermits() {
        assertThat(forbidden()).isEmpty();
        assertThat(life.permits()).isSameAs(life.permits());
    }

    @Test
    void aPossibleCopyServesReadsUnlessItsNameIsInUse() {
        isChecked = false;
        assertThat(forbidden()).containsOnly(Work.ISSUE, Work.SERVE, Work.WRITE, Work.MAINTAIN);
        assertThat(life.permits().against(Work.WRITE)).contains(Obstacle.UNCHECKED);

        isNameInUse = true;
        assertThat(life.permits().against(Work.READ)).contains(Obstacle.NAME_IN_USE);
        isChecked = true;
        assertThat(forbidden()).isEmpty();
    }

    @Test
    void onlyTheCatchUpAfterAStartShutsTheDoors() {
        life.beginFirstCatchUp();
        life.beginCatchUp();
        assertThat(life.permits().against(Work.OPEN_DOORS)).contains(Obstacle.STARTING);
        life.endCatchUp();
        life.beginCatchUp();
        assertThat(forbidden()).containsOnly(Work.READ, Work.BE_READY, Work.WRITE);
    }

    @Test
    void aSuccessorReissuesBehindShutDoors() {
        life.reissuing(true);
        assertThat(forbidden())
                .containsOnly(Work.TAKE_REQUESTS, Work.OPEN_DOORS, Work.READ, Work.BE_READY);
    }

    @Test
    void aLeaveEndsReadsAndTheUpdatesOfPeersWithItsAnnouncement() {
        beginLeave();
        assertThat(forbidden())
                .containsOnly(
                        Work.BE_READY, Work.MAINTAIN, Work.TAKE_DUTIES, Work.DECIDE, Work.ADMIT);
        life.cancelLeave();
        assertThat(forbidden()).isEmpty();

        beginLeave();
        members = members.forgotten(SELF);
        assertThat(life.permits().against(Work.READ)).contains(Obstacle.LEAVE_ANNOUNCED);
        assertThat(life.permits().against(Work.ACCEPT_PEERS)).contains(Obstacle.LEAVE_ANNOUNCED);
        life.left();
        assertThat(forbidden()).containsOnly(Work.values());
    }

    @Test
    void aClockNamesTheWritesOfACopyOnlyIfAllPrecedeTheFork() {
        life.startOver("a copy", OptionalLong.of(5));
        new Life(SELF, this).startOver("a copy", OptionalLong.of(4));
        assertThat(actions)
                .map(it -> ((Action.StartOver) it).writes())
                .containsExactly(Optional.of(WRITES), Optional.empty());
    }

    @Test
    void theFirstEndingIsFinal() {
        life.renew("first");
        life.startOver("second");
        assertThat(actions).containsExactly(new Action.Renew("first"));
        assertThat(EnumSet.complementOf(EnumSet.copyOf(forbidden())))
                .containsOnly(Work.ACCEPT_PEERS);
        assertThatThrownBy(() -> life.pause(SELF)).isInstanceOf(InvariantBroken.class);
        assertThatThrownBy(this::beginLeave).isInstanceOf(InvariantBroken.class);
    }
}
