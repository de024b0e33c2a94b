package io.minidote.migration.importing;

import io.minidote.client.CommandFailed;
import io.minidote.client.RespConnection;
import io.minidote.client.Shards;
import io.minidote.client.Target;
import io.minidote.doors.redis.ingest.Ingest;
import io.minidote.migration.load.Progress;
import java.nio.file.Path;
import java.time.Duration;

/// Follows the sources across lost connections to the target.
///
/// A balancer may lead to another member, which takes the import over. If the earlier one is not
/// reachable, it may have transactions that are applied a second time. Then the switch waits for
/// it, and compares all keys.
record Reconnection(Target target, Path spool, boolean mirrors, Progress progress) {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Duration RETRY_EVERY = Duration.ofMillis(200);

    /// The wait for the last transactions of the earlier replica.
    private static final Duration HANDOVER = Duration.ofSeconds(5);

    void follow(Load first) throws InterruptedException {
        var load = first;
        while (true) {
            try {
                PsyncImport.follow(load, spool, mirrors, progress);
                return;
            } catch (ImportFailed failed) {
                if (failed.reason() != ImportFailed.Reason.TARGET_LOST
                        || !load.pipelines.stream().allMatch(Pipeline::isBegun)) {
                    throw failed;
                }
            } finally {
                load.pipelines.forEach(pipeline -> pipeline.node.connection().close());
            }
            progress.note("lost the connection to the node; connecting again");
            load = reconnect(load);
        }
    }

    private Load reconnect(Load lost) throws InterruptedException {
        var deadline = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            try {
                return resume(lost);
            } catch (CommandFailed | ImportFailed failed) {
                if (failed instanceof ImportFailed refused
                        && refused.reason() != ImportFailed.Reason.TARGET_LOST) {
                    throw refused;
                }
                if (System.nanoTime() - deadline > 0) {
                    throw new ImportFailed(
                            ImportFailed.Reason.UNREACHABLE,
                            "the connection to the node is lost for a minute (%s); %s"
                                    .formatted(failed.getMessage(), Pipeline.RESUME));
                }
            }
            Thread.sleep(RETRY_EVERY);
        }
    }

    private Load resume(Load lost) throws InterruptedException {
        var shards = Shards.reach(target, false, RespConnection.FOR_EVER);
        try {
            var nodes =
                    shards.all().stream()
                            .map(shard -> new TargetNode(shard.connection(), shard.owner()))
                            .toList();
            if (nodes.size() != lost.pipelines.size()) {
                throw new ImportFailed("the address of the node leads to another database");
            }
            for (var i = 0; i < nodes.size(); i++) {
                TargetNode.awaitServing(nodes.get(i).connection(), progress);
                takeOver(nodes.get(i), lost.pipelines.get(i).serials);
            }
            var load = new Load(nodes, lost.sources, Load.Existing.REFUSE, progress);
            for (var i = 0; i < nodes.size(); i++) {
                load.pipelines.get(i).serials = lost.pipelines.get(i).serials;
            }
            return load;
        } catch (InterruptedException | RuntimeException failed) {
            shards.close();
            throw failed;
        }
    }

    private void takeOver(TargetNode node, Serials serials) throws InterruptedException {
        var state = node.state();
        if (state.token().isEmpty()) {
            throw new ImportFailed(
                    "the node that answers has no unfinished import: it was ended, or has not reached that node"
                            + node.shard().place());
        }
        if (!serials.isOwn(state.token())) {
            throw new ImportFailed("another importer has taken over");
        }
        if (!state.obstacle().startsWith(Ingest.ELSEWHERE)) {
            return;
        }
        var earlier = node.note(Ingest.Note.FORMER);
        var former = node.call(TargetNode.INGEST, "TAKE").text();
        if (node.hasAllOf(former, HANDOVER) || serials.isComplete(node.state().token())) {
            node.note(Ingest.Note.FORMER, earlier);
            progress.note("continuing at another member than %s", former);
        } else {
            progress.note(
                    "continuing at another member than %s, whose last writes may count twice when it returns. The switch needs it back, or forgotten, and repairs these keys",
                    former);
        }
    }
}
