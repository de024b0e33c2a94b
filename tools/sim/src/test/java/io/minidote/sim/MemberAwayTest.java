package io.minidote.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Checkers;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.PromiseBroken;
import io.minidote.sim.random.Chance;
import io.minidote.sim.time.DriftingClock;
import io.minidote.sim.workload.Mortal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A member is cut off for a while, and clients of the others write sessions that expire.
@Tag("slow")
class MemberAwayTest {

    private static final Bytes SESSIONS = Bytes.of("sessions");

    private static final long SECOND = 1_000_000;
    private static final long BEGIN = 4 * SECOND;
    private static final long END = 20 * SECOND;
    private static final long BETWEEN_SESSIONS = SECOND / 10;
    private static final int LIFE_MILLIS = 200;

    /// Those of ten seconds: clocks differ, and what has expired is taken away a while later.
    private static final int MOST = 100;

    /// Expired sessions do not pile up.
    private static final class SessionsStayFew extends Checker {

        SessionsStayFew() {
            super("sessions stay few");
        }

        @Override
        public void on(Event event) {
            if (event instanceof Event.Published(var at, var view)) {
                var keys = view.objects().size(SESSIONS);
                check(keys <= MOST, "%s keeps %d sessions, and at most 3 are alive", at, keys);
            }
        }
    }

    private interface Clients {
        void schedule(Nodes nodes, Run run, Chance chance);
    }

    /// The cluster `seed` makes, in which nothing else breaks.
    private static void run(long seed, Subject.Maker maker, Clients clients) {
        run(seed, 3, maker, clients);
    }

    private static void run(long seed, int replicas, Subject.Maker maker, Clients clients) {
        var chance = new Chance(seed);
        var checkers = new ArrayList<>(Checkers.all());
        checkers.add(new SessionsStayFew());
        var run = new Run(checkers, Setup.PLAIN);
        var network = new Network(run, chance.split(), chance.split(), maker);
        var nodes = new Nodes(replicas, run, network, chance.split(), maker);
        nodes.forEach(node -> run.agenda.in(0, node::start));
        run.agenda.in(BEGIN, () -> network.cutOff("c"));
        clients.schedule(nodes, run, chance);
        while (run.agenda.micros() < END) {
            run.agenda.next();
        }
    }

    private static void logIn(Nodes nodes, Run run, Chance chance) {
        for (var at = SECOND; at < END; at += BETWEEN_SESSIONS) {
            var name = Bytes.of("session " + at);
            run.agenda.in(at, () -> write(nodes, run, chance.below(2), name));
        }
    }

    /// All members have a key with an expiry, and the absent one makes it persist in time.
    static void persistAtTheAbsentMember(Subject.Maker maker) {
        var key = new Mortal(Mortal.Kind.KEY, 0);
        var due = DriftingClock.BEGINNING.plusNanos((BEGIN + END) / 2 * 1_000);
        var life = key.say(new Expiry.Operation.ExpireAt(due.toEpochMilli()));
        var create = Change.all(List.of(key.add(Bytes.of("x")), life));
        var persist = Change.all(List.of(key.say(new Expiry.Operation.Persist())));
        run(
                1,
                maker,
                (nodes, run, _) -> {
                    run.agenda.in(BEGIN - SECOND, () -> ask(nodes, 0, create));
                    run.agenda.in(BEGIN + SECOND / 10, () -> ask(nodes, 2, persist));
                });
    }

    private static void write(Nodes nodes, Run run, int node, Bytes name) {
        var now = DriftingClock.BEGINNING.plusNanos(run.agenda.micros() * 1_000);
        var assign = new StringValue.Operation.Assign(Bytes.of("x"));
        var life = new Expiry.Operation.ExpireAt(now.toEpochMilli() + LIFE_MILLIS);
        var intent =
                Change.all(
                        List.of(
                                new Change<>(new Key<>(SESSIONS, name, StringValue.TYPE), assign),
                                new Change<>(new Key<>(SESSIONS, name, Expiry.TYPE), life)));
        ask(nodes, node, intent);
    }

    private static void ask(Nodes nodes, int node, Intent intent) {
        nodes.stream()
                .skip(node)
                .findFirst()
                .orElseThrow()
                .ask(
                        "login",
                        Event.Kind.UPDATE,
                        VectorClock.EMPTY,
                        Duration.ofSeconds(1),
                        List.of(),
                        List.of(),
                        (id, deadline) -> new Input.Update(id, VectorClock.EMPTY, deadline, intent),
                        new Asker() {
                            @Override
                            public void answered(Response response) {}

                            @Override
                            public void lost() {}
                        });
    }

    @Test
    void expiredSessionsDoNotPileUpWhileAMemberIsAway() {
        for (var seed = 1; seed <= 4; seed++) {
            var each = seed;
            assertThatCode(() -> run(each, Subject::real, MemberAwayTest::logIn))
                    .as("seed " + seed)
                    .doesNotThrowAnyException();
        }
    }

    @Test
    void aKeyStaysThatTheAbsentMemberHasMadePersist() {
        assertThatCode(() -> persistAtTheAbsentMember(Subject::real)).doesNotThrowAnyException();
    }

    /// Beside the absent c, a does not reach d, and b reaches both. d gets a new key of a, and
    /// makes it persist in time. Its reports reach b, but its updates don't.
    private static void persistBehindAnotherMember(Subject.Maker maker) {
        var key = new Mortal(Mortal.Kind.KEY, 0);
        var due = DriftingClock.BEGINNING.plusNanos((BEGIN + END) / 2 * 1_000);
        var life = key.say(new Expiry.Operation.ExpireAt(due.toEpochMilli()));
        var create = Change.all(List.of(key.add(Bytes.of("x")), life));
        var persist = Change.all(List.of(key.say(new Expiry.Operation.Persist())));
        run(
                1,
                4,
                maker,
                (nodes, run, _) -> {
                    var network = nodes.iterator().next().network();
                    run.agenda.in(BEGIN, () -> network.cut("a", "d"));
                    // Once its time has moved on, a sends nothing to the silent members.
                    run.agenda.in(BEGIN + SECOND, () -> write(nodes, run, 0, Bytes.of("first")));
                    run.agenda.in(BEGIN + 2 * SECOND, () -> ask(nodes, 0, create));
                    run.agenda.in(
                            BEGIN + 4 * SECOND,
                            () -> {
                                network.withhold(sent -> hasUpdatesOf("d", sent));
                                ask(nodes, 3, persist);
                            });
                });
    }

    private static boolean hasUpdatesOf(String node, Envelope sent) {
        return sent.from().name().equals(node)
                && (sent.message() instanceof PeerMessage.Updates
                        || sent.message() instanceof PeerMessage.Brief);
    }

    @Test
    void aKeyStaysThatAMemberBehindAnotherOneHasMadePersist() {
        assertThatCode(() -> persistBehindAnotherMember(Subject::real)).doesNotThrowAnyException();
    }

    /// Its replicas assume that their peers hear no other members than they do.
    @Test
    void theModelNoticesARemovalByMembersThatHearAnotherOne() {
        var broken =
                BrokenReplicas.breaking(real ->
                        new BrokenReplicas.Broken(real) {
                            @Override
                            Input input(Input input) {
                                return withoutHeardMembers(input);
                            }
                        });
        assertThatThrownBy(() -> persistBehindAnotherMember(broken))
                .isInstanceOf(PromiseBroken.class)
                .hasMessageContainingAll("right values", "removes mortal/0");
    }

    private static Input withoutHeardMembers(Input input) {
        if (input
                instanceof
                Input.Received(Envelope(var from, var cluster, PeerMessage.Contacts it))) {
            var contacts =
                    new PeerMessage.Contacts(
                            it.clock(),
                            it.floor(),
                            it.time(),
                            new TreeSet<>(),
                            it.given(),
                            it.reached(),
                            it.asks());
            return new Input.Received(new Envelope(from, cluster, contacts));
        }
        return input;
    }

    /// A set lives for a day. c starts alone and two days ahead, and adds to it.
    private static void addByAWrongClock(Subject.Maker maker) {
        var key = new Mortal(Mortal.Kind.KEY, 0);
        var due = DriftingClock.BEGINNING.plus(Duration.ofDays(1));
        var life = key.say(new Expiry.Operation.ExpireAt(due.toEpochMilli()));
        var create = Change.all(List.of(key.add(Bytes.of("old")), life));
        var add = key.add(Bytes.of("new"));
        run(
                1,
                maker,
                (nodes, run, _) -> {
                    var c = nodes.stream().toList().getLast();
                    run.agenda.in(BEGIN - SECOND, () -> ask(nodes, 0, create));
                    run.agenda.in(BEGIN + SECOND, () -> startAhead(c, run));
                    run.agenda.in(
                            BEGIN + 6 * SECOND, () -> ask(nodes, 2, Change.all(List.of(add))));
                    run.agenda.in(BEGIN + 7 * SECOND, () -> c.network().healAll());
                    run.agenda.in(
                            END - SECOND,
                            () ->
                                    assertThat(
                                                    nodes.stream()
                                                            .map(node ->
                                                                    node.published()
                                                                            .read(add.key())
                                                                            .value()
                                                                            .toString()))
                                            .containsOnly("[new, old]"));
                });
    }

    private static void startAhead(SimulatedNode node, Run run) {
        node.crash(false);
        run.tell(new Event.ClockChanged());
        run.tell(new Event.ClockHoursWrong(true));
        run.tell(new Event.OnlyWrongClock(node.name()));
        node.clock().jump(Duration.ofDays(2));
        node.start();
    }

    @Test
    void aClockThatIsAheadRemovesNothingAtOthers() {
        addByAWrongClock(Subject::real);
    }

    /// Its replicas take two days for a usual difference between clocks.
    @Test
    void theModelNoticesARemovalByAnUnconfirmedClock() {
        Subject.Maker broken =
                (self, settings, saved) -> Subject.real(self, trustingClocks(settings), saved);
        assertThatThrownBy(() -> addByAWrongClock(broken))
                .isInstanceOf(PromiseBroken.class)
                .hasMessageContainingAll("right values", "no majority has confirmed");
    }

    private static Settings trustingClocks(Settings usual) {
        return new Settings(
                usual.peers(),
                usual.seeds(),
                usual.startedOver(),
                usual.freshCluster(),
                usual.limits(),
                Duration.ofDays(3),
                usual.waitingRequests(),
                usual.expectingRequests(),
                usual.openTransactions(),
                usual.openFor(),
                usual.memory(),
                usual.dedup(),
                usual.watches(),
                usual.expiring(),
                usual.release(),
                usual.eviction(),
                usual.edges());
    }

    /// The others do not hear who is silent, so they wait for the member.
    @Test
    void theCheckerNoticesWhenNothingIsCollectedEarly() {
        Subject.Maker broken =
                (self, settings, saved) ->
                        new BrokenReplicas.Broken(Subject.real(self, settings, saved)) {
                            @Override
                            List<Action> actions(List<Action> actions) {
                                return actions.stream()
                                        .filter(action -> !tellsContacts(action))
                                        .toList();
                            }
                        };
        assertThatThrownBy(() -> run(1, broken, MemberAwayTest::logIn))
                .isInstanceOf(PromiseBroken.class)
                .hasMessageContaining("sessions stay few");
    }

    private static boolean tellsContacts(Action action) {
        return action instanceof Action.Send(_, var envelope)
                && envelope.message() instanceof PeerMessage.Contacts;
    }
}
