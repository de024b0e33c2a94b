package io.minidote.cli.demo;

import io.minidote.local.Folders;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodeProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Runs the demo: starts nodes, shows all findings one after the other, and cleans up.
public final class Demo {

    /// A cluster of the demo.
    ///
    /// @param folder for its nodes, within that of the demo
    private record Setup(String title, String folder, int nodes, List<String> settings) {

        static final Setup NEAR = new Setup("near nodes", "near", 2, List.of());

        static final Setup SITES =
                new Setup(
                        "replicas that act as distant sites (peer.near = off)",
                        "",
                        3,
                        List.of("--test-faults", NodeProcess.NOT_NEAR));
    }

    private final PrintWriter out;
    private final int updates;
    private final boolean keep;

    /// @param updates the number of updates on each side while one replica is cut off
    /// @param keep whether data and logs are kept even if everything held
    public Demo(PrintWriter out, int updates, boolean keep) {
        this.out = out;
        this.updates = updates;
        this.keep = keep;
    }

    /// Shows all findings. After a failure the state of the nodes is unknown, so the remaining ones
    /// are skipped.
    ///
    /// @return whether everything held
    public boolean run() throws IOException, InterruptedException {
        var folder = Folders.temporary("minidote-demo-");
        var held = false;
        try {
            held = run(folder);
            return held;
        } finally {
            leave(folder, held);
        }
    }

    private void leave(Path folder, boolean delete) {
        if (keep || !delete) {
            say("data and logs are in %s", folder);
            return;
        }
        try {
            Folders.delete(folder);
        } catch (IOException undeleted) {
            say("%s could not be deleted: %s", folder, String.valueOf(undeleted.getMessage()));
        }
    }

    private boolean run(Path folder) throws IOException, InterruptedException {
        var began = Instant.now();
        var findings =
                List.of(
                        new ConcurrentUpdatesConverge(),
                        new UpdatesAreSeenWhole(),
                        new ClocksCarryOver(),
                        new CutsHeal(updates),
                        new RestartsGoUnnoticed(),
                        new AcknowledgedSurvivesKill(),
                        new WipedComesBackWhole(),
                        new NodesJoin(),
                        new NamesAreUsedAgain(),
                        new ForgottenComeBack(),
                        new LocksHaveOneHolder(),
                        new EdgesWorkOffline());
        var held = show(folder, Setup.NEAR, 0, List.of(new NearNodesActAsOne()));
        if (held == 1) {
            held += show(folder, Setup.SITES, held, findings);
        }
        var all = 1 + findings.size();
        if (held < all) {
            say("%d of %d held; the others were not checked", held, all);
            return false;
        }
        say("all %d held, in %s", all, since(began));
        return true;
    }

    /// Starts a cluster, and shows findings on it until one fails.
    ///
    /// @param before the number of earlier findings
    /// @return the number of those that held
    private int show(Path folder, Setup setup, int before, List<? extends Finding> findings)
            throws IOException, InterruptedException {
        var began = Instant.now();
        var own = folder.resolve(setup.folder());
        var ports = FreePorts.find(2 * setup.nodes());
        var places =
                LocalCluster.places(
                        own,
                        ports.subList(0, setup.nodes()),
                        ports.subList(setup.nodes(), ports.size()));
        try (var cluster =
                LocalCluster.start(places, setup.settings(), () -> leave(folder, true))) {
            cluster.awaitServing();
            say(
                    "%d %s serve after %s: %s",
                    setup.nodes(),
                    setup.title(),
                    since(began),
                    String.join(
                            ", ",
                            places.stream()
                                    .map(place -> place.name() + " on port " + place.redisPort())
                                    .toList()));
            var stage = new Stage(cluster, own);
            var held = 0;
            while (held < findings.size() && show(before + held + 1, findings.get(held), stage)) {
                held++;
            }
            return held;
        }
    }

    private boolean show(int number, Finding finding, Stage stage) throws InterruptedException {
        var began = Instant.now();
        try {
            var done = finding.show(stage);
            say("✓ %d. %s: %s (%s)", number, finding.claim(), done, since(began));
            return true;
        } catch (InterruptedException interrupted) {
            throw interrupted;
        } catch (Exception broken) {
            if (stage.cluster().isEnding()) {
                throw new InterruptedException("the demo was stopped");
            }
            // Any other exception also means that the claim was not shown.
            var why =
                    broken instanceof DoesNotHold seen
                            ? String.valueOf(seen.getMessage())
                            : broken.toString();
            say("✗ %d. %s: %s (%s)", number, finding.claim(), why, since(began));
            return false;
        }
    }

    private static String since(Instant began) {
        return Times.of(Duration.between(began, Instant.now()));
    }

    private void say(String line, Object... values) {
        out.println(line.formatted(values));
        out.flush();
    }
}
