package io.minidote.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.eviction.EvictionPolicy;
import io.minidote.membership.ArchivedRuns;
import io.minidote.membership.MemberSites;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.replica.GroupPlan;
import io.minidote.replica.GroupStatus;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.ReissueResult;
import io.minidote.replica.Response;
import io.minidote.replica.StrongStatus;
import io.minidote.state.ArchivedKeys;
import io.minidote.state.Location;
import io.minidote.state.StrongRule;
import io.minidote.store.Layout;
import io.minidote.transaction.Effect;
import io.minidote.transaction.ReissuedDots;
import io.minidote.transaction.Transaction;
import io.minidote.transaction.UnsentUpdate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StrongRulesTest extends StrongScenario {
    @Test
    void patternMatchesKeyOrHashTag() {
        var keys = List.of("s:", "s:1", "q:{s:1}:x", "s", "q:s:1", "{}s:", "{s:1", "{x}{s:1}");
        assertEquals(
                keys.subList(0, 3),
                keys.stream()
                        .filter(key -> c.view.strong().covers(BUCKET, Bytes.of(key)))
                        .toList());
        assertFalse(RULE.covers(Bytes.of("1"), Bytes.of("s:1")));
        assertFalse(new StrongRule(BUCKET, Bytes.of("s")).covers(BUCKET, Bytes.of("s:1")));
        assertEquals(
                "Refused",
                ask(
                                a,
                                id ->
                                        new Input.ChangeRule(
                                                id, new StrongRule(BUCKET, Bytes.of("*:x")), true))
                        .get());
    }

    @Test
    void ruleIsInForceWhenAllMembersHaveIt() {
        var rule = new StrongRule(BUCKET, Bytes.of("t"));
        cluster.isolate("c");
        a.ask(id -> new Input.ChangeRule(id, rule, true));
        pass(500);
        assertEquals(
                new StrongStatus.Rule(rule, false, List.of(c.id)),
                status(b).strong().rules().getLast());
        cluster.heal("c");
        pass(3_000);
        assertTrue(status(b).strong().rules().getLast().isInForce());
    }

    @Test
    void writesWaitForANewRuleAndAreRefusedWhileAMemberLacksIt() {
        a.ask(id -> new Input.ChangeRule(id, new StrongRule(BUCKET, Bytes.of("t")), true));
        var early = send(a, "t");
        pass(1_000);
        assertEquals("1", early.get());

        cluster.isolate("c");
        a.ask(id -> new Input.ChangeRule(id, new StrongRule(BUCKET, Bytes.of("*")), true));
        pass(4_000);
        var answers = List.of(send(a, "u", "s:n"), send(b, "u", "s:n"), update(b, count("u")));
        pass(500);
        assertEquals(
                List.of("NoQuorum 1", "NoQuorum 2", "NoQuorum"),
                answers.stream().map(Supplier::get).toList());
        cluster.heal("c");
        pass(3_000);
        var late = send(b, "u");
        commitAll();
        assertEquals("1", late.get());
    }

    @Test
    void configuredRuleAllowsNoCausalWrite() {
        cluster.isolate("c");
        pass(4_000);
        var rule = new StrongRule(BUCKET, Bytes.of("t"));
        c.step(
                new Input.WantRules(List.of(rule)),
                new Input.Update(
                        new Cluster.Asked("at once"), VectorClock.EMPTY, cluster.now, count("t")));
        assertEquals(
                new Response.NoQuorum(
                        "the pattern 0/t is not in force yet: it waits for this node to serve writes"),
                c.answer("at once"));
        assertEquals("NoQuorum", update(c, count("t")).get());
        assertEquals("1", update(c, count("other")).get());
        cluster.heal("c");
        pass(3_000);
        var late = update(c, count("t"));
        pass(500);
        assertEquals("1", late.get());
    }

    @Test
    void configuredRuleWaitsForRoom() {
        var rules =
                IntStream.range(0, 256)
                        .mapToObj(i -> new StrongRule(BUCKET, Bytes.of("t%03d".formatted(i))))
                        .toList();
        a.step(new Input.WantRules(rules));
        assertEquals(
                "waits for room among the 256 patterns of the cluster",
                status(a).strong().rules().getLast().state());
        assertEquals("NoQuorum", update(a, count("t255")).get());
        a.ask(id -> new Input.ChangeRule(id, RULE, false));
        assertTrue(a.view.strong().has(rules.getLast()));
    }

    @Test
    void removalNeedsAQuorum() {
        cluster.isolate("c");
        elect(a, a, b);
        pass(4_000);
        assertEquals("NoQuorum", ask(c, id -> new Input.RemoveRule(id, RULE)).get());
        var removed = ask(b, id -> new Input.RemoveRule(id, RULE));
        assertTrue(b.view.strong().has(RULE));
        pass(500);
        assertEquals("true", removed.get());
        assertTrue(a.view.strong().isEmpty());
        assertEquals("NoQuorum", update(c, count("s:n")).get());
        cluster.heal("c");
        cluster.settle();
        assertEquals("1", update(c, count("s:n")).get());
        cluster.settle();
        assertEquals(a.view.clock(), status(a).stable());
    }

    @Test
    void stabilityWaitsForTheGroup() {
        var _ = update(b, count("causal"));
        var written = b.view.clock();
        cluster.settle();
        assertFalse(status(a).stable().covers(written));
        pass(1_000);
        assertEquals(a.view.clock(), status(a).stable());
        cluster.settle();
        assertTrue(proposed.isEmpty());
    }

    @Test
    void groupEndsWithTheLastRule() {
        b.ask(id -> new Input.ChangeRule(id, RULE, false));
        assertEquals("1", update(c, count("s:n")).get());
        cluster.settle();
        assertTrue(c.wanted.contains(new Action.Configure(Optional.empty())));
        assertEquals(a.view.clock(), status(a).stable());
    }

    @Test
    void restartedGroupContinuesAloneAndIgnoresTheEarlierOne() {
        var _ = send(b, "s:n");
        commitAll();
        var open = send(b, "s:n");
        var late = proposed.remove();
        cluster.isolate("b");
        b.ask(Input.RestartGroup::new);
        elect(b, b);
        assertEquals("Unknown", open.get());
        var _ = commit(late);
        var next = send(b, "s:n");
        pass(4_000);
        assertEquals("2", next.get());
    }

    @Test
    void winningDeletionSparesAConcurrentPush() {
        var list = new Location(BUCKET, Bytes.of("s:list"));
        var _ =
                a.update(
                        new Change<>(
                                list.object(Sequence.TYPE),
                                Sequence.Operation.Insert.text(-1, "x")));
        var _ =
                update(
                        a,
                        Change.all(
                                List.of(
                                        new Change<>(
                                                list.object(Deletions.TYPE),
                                                Deletions.Operation.DELETE))));
        var _ =
                b.update(
                        new Change<>(
                                list.object(Sequence.TYPE),
                                Sequence.Operation.Insert.text(-1, "y")));
        commitAll();
        assertEquals(List.of(Bytes.of("y")), c.value(list.object(Sequence.TYPE)));
    }

    @Test
    void voterLeavesOnlyWithoutItsVote() {
        var left = ask(c, id -> new Input.Leave(id, cluster.now.plusSeconds(60)));
        pass(1_000);
        assertEquals("waits", left.get());
        var others = new TreeSet<>(List.of(a.id, b.id));
        assertTrue(
                a.wanted.contains(
                        new Action.Configure(
                                Optional.of(
                                        new GroupPlan(
                                                a.view.strong().group().orElseThrow(),
                                                a.id,
                                                others,
                                                others,
                                                new TreeSet<>(),
                                                MemberSites.NONE)))));
        elect(a, a, b);
        pass(1_000);
        assertEquals("Left", left.get());
    }

    @Test
    void memberThatIsBecomingAVoterLeavesOnlyWithoutItsSeat() {
        elect(a, a, b);
        var group = a.view.strong().group().orElseThrow();
        var voters = new TreeSet<>(List.of(a.id, b.id));
        c.step(
                new Input.GroupChanged(
                        new GroupStatus(
                                group,
                                1,
                                Optional.of(a.id),
                                voters,
                                false,
                                true,
                                new TreeSet<>())));
        var left = ask(c, id -> new Input.Leave(id, cluster.now.plusSeconds(60)));
        pass(1_000);
        assertEquals("waits", left.get());
        elect(a, a, b);
        pass(1_000);
        assertEquals("Left", left.get());
    }

    private static Intent lease(String name, Instant until) {
        return Change.all(
                List.of(
                        new Change<>(
                                string(name), new StringValue.Operation.Assign(Bytes.of("me"))),
                        extension(name, until)));
    }

    private static Change<?, ?, ?> extension(String name, Instant until) {
        return new Change<>(
                Location.of(string(name)).expiry(),
                new Expiry.Operation.ExpireAt(until.toEpochMilli()));
    }

    @Test
    void lockIsNotRemovedWhileItsRenewalIsUnderWay() {
        var _ = update(a, lease("s:lock", cluster.now.plusSeconds(2)));
        pass(1_000);
        var _ = update(a, Change.all(List.of(extension("s:lock", cluster.now.plusSeconds(60)))));
        cluster.settle();
        commitAll();
        assertEquals(Bytes.of("me"), c.value(string("s:lock")));
    }

    @Test
    void newKeysAreRemovedAfterTheirExpiryWhileAMemberIsSilent() {
        var _ = update(a, lease("s:old", cluster.now.plusSeconds(5)));
        pass(500);
        cluster.isolate("c");
        elect(a, a, b);
        pass(12_000);
        var _ = update(a, lease("s:new", cluster.now.plusSeconds(1)));
        pass(8_000);
        assertTrue(a.view.objects().get(string("s:old")).exists());
        assertFalse(a.view.objects().get(string("s:new")).exists());
    }

    @Test
    void evictionPassesOverStrongKeys() {
        var _ = send(a, "s:n", "causal");
        commitAll();
        a.settings.eviction().cover(BUCKET::equals);
        a.settings.eviction().policy(EvictionPolicy.of("allkeys-random").orElseThrow());
        a.settings.eviction().lowerLimit(1);
        pass(1_000);
        assertFalse(a.view.read(string("causal")).exists());
        assertTrue(a.view.read(string("s:n")).exists());
    }

    @Test
    void writeOfAForgottenReplicaIsNotReissuedAtAStrongKey() {
        cluster.isolate("c");
        elect(a, a, b);
        pass(12_000);
        var _ = a.forget("c");
        pass(5_000);
        var write =
                new Transaction.Changes(
                        List.of(
                                new Effect<>(
                                        0,
                                        string("s:n"),
                                        new StringValue.Effect.Assign(Bytes.of(1), List.of()))));
        var update =
                new Tagged<Transaction>(
                        new Dot(c.id, 1),
                        1,
                        VectorClock.EMPTY,
                        VectorClock.EMPTY,
                        a.view.time(),
                        write);
        var unsent = List.of(new UnsentUpdate(update, write, List.of()));
        var id = new Cluster.Asked("reissue");
        a.step(
                new Input.Reissue(
                        id, unsent, new ReissuedDots(), new ArchivedKeys(), new ArchivedRuns()));
        var result = (ReissueResult) ((Response.Updated) a.replies.get(id)).result();
        assertEquals(0, result.passed());
        assertTrue(result.remarks().getFirst().isListed());
    }

    @Test
    void votersWithoutFreeMemoryApplyACommittedEntry() {
        cluster.layout = Layout.TABLES.within(_ -> false);
        var change = InPlaceMergeTest.manyMembers(Bytes.of("s:set"));
        for (var voter : List.of(a, b, c)) {
            voter.restart();
            voter.step(new Input.Evaluate(_ -> Change.all(List.of(change))));
        }
        cluster.introduce("a", "b", "c");
        elect(a, a, b, c);
        pass(2_000);

        var _ = send(a, "s:set");
        pass(1_000);

        assertTrue(b.view.read(change.key()).exists());
    }
}
