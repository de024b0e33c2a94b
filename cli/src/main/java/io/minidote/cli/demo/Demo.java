package io.minidote.cli.demo;

import io.minidote.local.Folders;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Runs the demo: starts three nodes, shows all findings one after the other, and cleans up.
public final class Demo {

    private static final int REPLICAS = 3;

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
        var ports = FreePorts.find(2 * REPLICAS);
        var places =
                LocalCluster.places(
                        folder, ports.subList(0, REPLICAS), ports.subList(REPLICAS, ports.size()));
        try (var cluster =
                LocalCluster.start(places, List.of("--test-faults"), () -> leave(folder, true))) {
            cluster.awaitServing();
            say(
                    "%d replicas serve after %s: %s",
                    REPLICAS,
                    since(began),
                    String.join(
                            ", ",
                            places.stream()
                                    .map(place -> place.name() + " on port " + place.redisPort())
                                    .toList()));
            var stage = new Stage(cluster, folder);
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
            for (var i = 0; i < findings.size(); i++) {
                if (!show(i + 1, findings.get(i), stage)) {
                    say("%d of %d held; the others were not checked", i, findings.size());
                    return false;
                }
            }
            say("all %d held, in %s", findings.size(), since(began));
            return true;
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
