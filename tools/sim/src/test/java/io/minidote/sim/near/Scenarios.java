package io.minidote.sim.near;

import static io.minidote.sim.near.World.MS;

import io.minidote.sim.near.Network.Cut;
import io.minidote.sim.random.Chance;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// The faults of a run, and the [Terms] that hold under them. They strike the first group, and a
/// second one must notice nothing.
final class Scenarios {

    enum Scenario {
        KILL(it -> it.crash(false, false)),
        LOST_DISK(it -> it.crash(true, false)),
        POWER_LOSS(it -> it.crash(false, true)),
        PAUSE(Scenarios::pause),
        FREEZE(Scenarios::freeze),
        CUT_LINK(Scenarios::cutLink),
        TEST_CUT(Scenarios::testCut),
        STOP(Scenarios::stop),
        OVERLAPPING_STOPS(Scenarios::overlappingStops),
        ROLLING_RESTART(Scenarios::rollingRestart),
        STOP_BESIDE_A_CUT(Scenarios::stopBesideACut),
        START_BEHIND_A_CUT(Scenarios::startBehindACut),
        MERGE(Scenarios::merge),
        TROUBLE(Scenarios::trouble),
        PARTITION(Scenarios::partition),
        ANY_LINKS(Scenarios::anyLinks),
        LAGGING(Scenarios::lagging),
        OVERLAPPING_FAULTS(Scenarios::overlappingFaults),
        RESTART_OF_ALL(Scenarios::restartOfAll),
        BUSY_WRITER(Scenarios::busyWriter);

        private final Consumer<Scenarios> faults;

        Scenario(Consumer<Scenarios> faults) {
            this.faults = faults;
        }
    }

    /// The longest waits in milliseconds: for a hand-over, a refusing port, and a silence.
    private static final long PLANNED = 300;

    private static final long REFUSED = 1_000;
    private static final long SILENT = 3_500;

    private static final int ANY = Integer.MAX_VALUE;
    private static final List<Cut> CUTS = List.of(Cut.SILENT, Cut.SILENT, Cut.RESET, Cut.REFUSED);

    private final World world;
    private final Chance chance;
    private final Group group;

    /// Starts two to five hubs, and waits for their groups.
    Scenarios(World world) {
        this.world = world;
        chance = world.chance;
        group = new Group(world);
        place(chance.pick(List.of(2, 3, 3, 3, 4, 4, 5, 5)));
        for (var hub : world.hubs) {
            world.in(chance.between(0, 300 * MS), hub::start);
        }
        world.run(chance.percent(15) ? 63_000 : 3_000); // after a minute no hub is shaky
        world.groups.forEach(each -> each.checkChanges(ANY));
        world.isLoaded = chance.percent(25);
        rest(0);
        world.groups.forEach(each -> each.clients.begin());
    }

    /// The hubs of a group are in one rack, or in a row in which only neighbours are near.
    private void place(int size) {
        world.groups.add(group);
        var distant = new Group(world);
        var atDistance = size > 2 && chance.percent(25) ? (int) chance.between(1, size - 2) : 0;
        if (atDistance > 0) {
            world.groups.add(distant);
        }
        var spacing = chance.percent(20) ? 2 * MS : 0;
        for (var i = 0; i < size; i++) {
            var isDistant = chance.below(size - i) < atDistance - distant.hubs.size();
            var its = isDistant ? distant : group;
            var place = (isDistant ? 60 * MS : 0) + its.hubs.size() * spacing;
            var hub = new Hub(world, Character.toString('a' + i), its, place);
            world.hubs.forEach(earlier -> world.network.join(earlier, hub));
            world.hubs.add(hub);
            its.hubs.add(hub);
        }
    }

    /// Runs two scenarios, one after the other.
    static World run(long seed, Flaw flaw, List<Scenario> choice) {
        var world = new World(seed, flaw);
        var scenarios = new Scenarios(world);
        for (var i = 0; i < 2; i++) {
            world.chance.pick(choice).faults.accept(scenarios);
        }
        scenarios.end();
        return world;
    }

    void end() {
        var acknowledged = world.groups.stream().map(it -> it.clients.acknowledged()).toList();
        group.clients.rush();
        rest(1_000);
        for (var hub : world.hubs) {
            world.check(acknowledged.stream().allMatch(hub.disk::covers), Rule.NOTHING_LOST, hub);
        }
    }

    // --- parts of scenarios

    private static HubProcess process(Hub hub) {
        return Objects.requireNonNull(hub.process);
    }

    private Hub follower() {
        return chance.pick(group.others(group.primary()));
    }

    private Hub victim() {
        return chance.percent(65) ? group.primary() : follower();
    }

    private boolean isPair() {
        return group.hubs.size() == 2;
    }

    /// Lets some hubs lag, and makes the clients busy for the fault that follows.
    private void before(String fault, Terms terms) {
        group.hubs.forEach(hub -> hub.lag = chance.pick(List.of(0L, 0L, 5 * MS, 50 * MS)));
        group.clients.expect(terms);
        group.clients.rush();
        world.run(30, 60);
        world.fault(fault + " (primaries " + group.primaries() + " of " + group.hubs + ")");
    }

    /// Checks the groups after the end of all faults, and renews all promises.
    private void after(long millis, int allowedChanges) {
        world.run(millis);
        group.checkChanges(allowedChanges);
        rest(0);
    }

    private void rest(long millis) {
        world.run(millis);
        for (var each : world.groups) {
            each.checkRest();
            each.checkChanges(0);
            each.clients.expect(Terms.silent(PLANNED));
        }
    }

    private void restart(Hub hub) {
        world.runUntil(() -> hub.process == null);
        world.fault("start " + hub);
        hub.start();
    }

    private void heal() {
        world.fault("heal");
        world.network.healAll();
    }

    private void cutAtRandom(int percent) {
        world.network.healAll();
        for (var one : group.hubs) {
            for (var other : group.hubs.subList(0, group.hubs.indexOf(one))) {
                if (chance.percent(percent)) {
                    var cut = chance.pick(CUTS);
                    world.fault("cut " + one + other + " " + cut);
                    world.network.set(one, other, cut);
                }
            }
        }
    }

    // --- one fault at a time

    private void crash(boolean losesDisk, boolean losesPower) {
        var hub = victim();
        var isPrimary = hub == group.primary();
        var wait = losesPower ? SILENT : REFUSED;
        before(
                (losesDisk ? "lost disk " : losesPower ? "power loss " : "kill ") + hub,
                isPrimary ? Terms.failedPrimary(wait) : Terms.silent(isPair() ? wait : PLANNED));
        hub.kill();
        hub.hasPower = !losesPower;
        if (losesDisk) {
            hub.loseDisk();
        }
        world.run(300, 4_500);
        restart(hub);
        after(3_500, isPrimary ? 1 : 0);
    }

    private void pause() {
        var hub = victim();
        var millis = chance.between(100, 1_850);
        var isAwaited = hub == group.primary() || isPair();
        before("pause " + hub, Terms.silent(PLANNED + (isAwaited ? millis : 0)));
        process(hub).pause();
        world.run(millis);
        process(hub).resume();
        after(1_000, 0);
    }

    private void freeze() {
        var hub = victim();
        var isPrimary = hub == group.primary();
        before(
                "freeze " + hub,
                isPrimary
                        ? Terms.failedPrimary(SILENT)
                        : Terms.silent(isPair() ? SILENT : PLANNED));
        process(hub).pause();
        world.run(1_850, 5_000);
        world.faults.add(world.micros() / MS + " resume");
        process(hub).resume();
        after(2_000, isPrimary ? 1 : 0);
    }

    private void cutLink() {
        if (isPair()) {
            partition();
            return;
        }
        var one = victim();
        var other = chance.pick(group.others(one));
        var cut = chance.pick(CUTS);
        before("cut " + one + other + " " + cut, Terms.cutLink(SILENT));
        world.network.set(one, other, cut);
        world.run(500, 7_000);
        heal();
        after(1_500, 0);
    }

    /// Cuts one link of the primary, and at times all of them.
    private void testCut() {
        var primary = group.primary();
        var isPartition = isPair() || chance.percent(30);
        var peers = isPartition ? group.others(primary) : List.of(follower());
        before(
                "test cut " + primary + peers,
                isPartition ? new Terms(false, false, true, REFUSED) : Terms.silent(PLANNED));
        for (var peer : peers) {
            var cuts = chance.percent(50) ? primary : peer;
            var name = (cuts == peer ? primary : peer).name;
            world.fault("at " + cuts);
            process(cuts).cutForTest(name);
            world.runUntil(() -> process(cuts).hasCut(name));
        }
        world.run(500, 5_000);
        world.check(
                group.primaries().size() == (isPartition ? 2 : 1),
                Rule.PRIMARY_RESTS,
                "primaries " + group.primaries());
        group.hubs.forEach(hub -> process(hub).healTestCuts());
        heal();
        after(1_500, isPartition ? 1 : 0);
    }

    private void stop() {
        var hub = victim();
        var isPrimary = hub == group.primary();
        before("stop " + hub, Terms.silent(PLANNED));
        process(hub).stop();
        world.run(300, 3_000);
        restart(hub);
        after(2_500, isPrimary ? 1 : 0);
    }

    /// One hub stays.
    private void overlappingStops() {
        var stopping = new ArrayList<>(group.others(follower()));
        while (stopping.size() > 1 && chance.percent(40)) {
            stopping.remove(chance.below(stopping.size()));
        }
        if (chance.percent(70)) {
            stopping.sort(Comparator.comparing(hub -> hub != group.primary()));
        }
        before("stops", Terms.silent(PLANNED));
        for (var hub : stopping) {
            world.fault("stop " + hub);
            process(hub).stop();
            world.run(chance.pick(List.of(0, 2, 10, 200, 600)));
        }
        world.runUntil(() -> stopping.stream().allMatch(hub -> hub.process == null));
        world.run(100);
        stopping.forEach(this::restart);
        after(2_500, stopping.size());
    }

    private void rollingRestart() {
        for (var hub : group.hubs) {
            var isPrimary = hub == group.primary();
            before("stop " + hub, Terms.silent(PLANNED));
            process(hub).stop();
            restart(hub);
            world.runUntil(() -> process(hub).takesClients());
            after(1_000, isPrimary ? 1 : 0);
        }
    }

    private void merge() {
        var hub = victim();
        var isPrimary = hub == group.primary();
        before("merge at " + hub, Terms.silent(PLANNED));
        process(hub).merge(chance.between(100 * MS, 4_000 * MS));
        world.runUntil(() -> process(hub).takesClients());
        after(1_000, isPrimary ? 1 : 0);
    }

    /// A troubled primary hands over, unless all hubs are troubled.
    private void trouble() {
        var troubled = group.hubs.stream().filter(_ -> chance.percent(60)).toList();
        before("trouble at " + troubled, Terms.silent(PLANNED));
        troubled.forEach(hub -> hub.isTroubled = true);
        world.run(1_500);
        world.check(
                !group.primary().isTroubled || troubled.equals(group.hubs),
                Rule.PRIMARY_RESTS,
                "a troubled primary");
        after(0, troubled.size());
        rest(1_000);
        troubled.forEach(hub -> hub.isTroubled = false);
        after(1_000, troubled.equals(group.hubs) ? 1 : 0);
    }

    /// The writer of the primary is busy for long, and the hub counts as troubled after 10 s.
    private void busyWriter() {
        var hub = group.primary();
        before(
                "busy writer at " + hub,
                Terms.failedPrimary(10_000 + SILENT + (isPair() ? SILENT : 0)));
        hub.isBusy = true;
        world.run(10_000);
        group.checkChanges(0);
        hub.isTroubled = true;
        world.run(4_000, 8_000);
        world.check(group.primary() != hub, Rule.PRIMARY_RESTS, "a busy primary");
        hub.isBusy = false;
        hub.isTroubled = false;
        process(hub).sync();
        after(1_500, 1);
    }

    /// The primary stops while a link between two followers is cut. A third reaches both.
    private void stopBesideACut() {
        if (group.hubs.size() < 4) {
            stop();
            return;
        }
        var primary = group.primary();
        var followers = group.others(primary);
        world.network.set(followers.get(0), followers.get(1), chance.pick(CUTS));
        world.run(4_000);
        before("stop beside a cut", Terms.cutLink(SILENT));
        process(primary).stop();
        world.run(2_000, 5_000);
        heal();
        restart(primary);
        after(2_500, 1);
    }

    // --- faults that end P17

    /// All hubs of the group end together, and start while every round trip is long.
    private void restartOfAll() {
        before("kill all", Terms.BROKEN);
        group.hubs.forEach(Hub::kill);
        world.isLoaded = true;
        group.hubs.forEach(hub -> world.in(chance.between(0, 300 * MS), hub::start));
        after(5_000, ANY);
    }

    /// A hub that was down returns, and one member can't reach it. It then becomes the primary.
    private void startBehindACut() {
        if (group.hubs.size() < 3) {
            crash(false, false);
            return;
        }
        var hub = follower();
        var behind = chance.pick(group.others(hub));
        before("kill " + hub + ", cut from " + behind, Terms.BROKEN);
        hub.kill();
        world.run(500);
        world.network.set(hub, behind, chance.pick(CUTS));
        restart(hub);
        world.run(5_000);
        group.others(hub).forEach(other -> other.isTroubled = true);
        world.run(5_000);
        world.check(group.primaries().size() == 1, Rule.PRIMARY_RESTS, group.primaries());
        group.hubs.forEach(each -> each.isTroubled = false);
        heal();
        after(1_500, ANY);
    }

    /// One hub is cut off. Both sides write, and the side with followers keeps its primary.
    private void partition() {
        var lone = chance.pick(group.hubs);
        var cut = chance.pick(CUTS);
        before("partition " + lone + " " + cut, Terms.BROKEN);
        group.others(lone).forEach(other -> world.network.set(lone, other, cut));
        world.run(5_000);
        var primaries = group.primaries();
        world.check(primaries.size() == 2, Rule.PRIMARY_RESTS, "primaries " + primaries);
        group.checkChanges(1);
        heal();
        after(2_000, 0);
        world.check(isPair() || group.primary() != lone, Rule.PRIMARY_RESTS, lone + " has won");
    }

    /// The choice comes to rest with any set of cut links.
    private void anyLinks() {
        before("any links", Terms.BROKEN);
        group.hubs.forEach(hub -> hub.isTroubled = chance.percent(15));
        cutAtRandom(50);
        world.run(10_000);
        group.checkChanges(ANY);
        world.run(4_000);
        group.checkChanges(0);
        group.hubs.forEach(hub -> hub.isTroubled = false);
        heal();
        after(2_000, ANY);
    }

    /// All followers greet, but get no data.
    private void lagging() {
        before("all followers lag", new Terms(true, true, true, SILENT));
        group.hubs.forEach(hub -> hub.getsData = false);
        world.run(1_000, 6_000);
        group.hubs.forEach(hub -> hub.getsData = true);
        after(1_000, 0);
    }

    /// Waits end, nothing is lost or doubled, and the promise returns.
    private void overlappingFaults() {
        for (var i = 0; i < 6; i++) {
            var hub = chance.percent(50) ? group.primary() : chance.pick(group.hubs);
            before("at " + hub, Terms.BROKEN);
            strike(hub);
            world.run(chance.pick(List.of(5, 300, 1_500, 3_500)));
        }
        world.run(chance.pick(List.of(0, 7_500)));
        heal();
        for (var hub : group.hubs) {
            hub.isTroubled = false;
            if (hub.process != null) {
                hub.process.resume();
            }
        }
        for (var hub : group.hubs) {
            if (hub.process == null || hub.process.isStopping()) {
                restart(hub);
            }
        }
        after(5_000, ANY);
    }

    private void strike(Hub hub) {
        var process = hub.process;
        var kind = chance.below(10);
        if (process == null) {
            restart(hub);
        } else if (process.isPaused()) {
            world.fault("resume");
            process.resume();
        } else if (kind < 2) {
            world.fault(kind == 0 ? "kill" : "power loss");
            hub.kill();
            hub.hasPower = kind == 0;
        } else if (kind < 4) {
            world.fault("freeze");
            process.pause();
        } else if (kind < 6 && process.takesClients()) {
            world.fault("stop");
            process.stop();
        } else if (kind < 7) {
            world.fault("trouble");
            hub.isTroubled = true;
        } else {
            cutAtRandom(40);
        }
    }

    /// Moves the last hub of the group far away. After ten minutes it has a group of its own.
    void moveAway() {
        var hub = group.hubs.getLast();
        before("move " + hub, Terms.BROKEN);
        hub.place = 200 * MS;
        world.run(9 * 60_000);
        group.checkRest();
        world.run(2 * 60_000);
        group.hubs.remove(hub);
        var alone = new Group(world);
        alone.hubs.add(hub);
        alone.checkRest();
        group.checkRest();
    }
}
