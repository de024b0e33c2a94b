package io.minidote.migration.importing;

import io.minidote.client.CommandFailed;
import io.minidote.client.RespConnection;
import io.minidote.client.Shards;
import io.minidote.client.Target;
import io.minidote.doors.redis.ingest.Ingest;
import io.minidote.migration.load.Progress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/// Follows the sources across lost connections to the target.
///
/// A balancer may lead to another member, which takes the import over. If the earlier one is not
/// reachable, it may have transactions that are applied a second time. Then the switch waits for
/// it, and compares all keys.
record Reconnection(Target target, Path spool, boolean mirrors, Progress progress) {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Duration RETRY_EVERY = Duration.ofMillis(200);

    void follow(Load first) throws InterruptedException {
        first.pipelines.forEach(pipeline -> pipeline.trail.replica = pipeline.node.replica());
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
            var nodes = TargetNode.of(shards);
            if (nodes.size() != lost.pipelines.size()) {
                throw new ImportFailed("the address of the node leads to another database");
            }
            for (var i = 0; i < nodes.size(); i++) {
                TargetNode.awaitServing(nodes.get(i).connection(), progress);
                takeOver(nodes.get(i), lost.pipelines.get(i).trail);
            }
            var load = new Load(nodes, lost.sources, Load.Existing.REFUSE, progress);
            for (var i = 0; i < nodes.size(); i++) {
                load.pipelines.get(i).trail = lost.pipelines.get(i).trail;
            }
            return load;
        } catch (InterruptedException | RuntimeException failed) {
            shards.close();
            throw failed;
        }
    }

    private void takeOver(TargetNode node, Trail trail) throws InterruptedException {
        var left = trail.replica;
        var self = node.replica();
        var isReached = self.equals(left) || node.hasAllOf(left, PATIENCE);
        var token = node.state().token();
        if (token.isEmpty()) {
            throw new ImportFailed(
                    "the node that answers has no unfinished import: it was ended, or has not reached that node"
                            + node.shard().place());
        }
        if (!trail.isOwn(token)) {
            throw new ImportFailed("another importer has taken over");
        }
        if (self.equals(left) && !trail.isMoving) {
            return;
        }
        Stream.of(node.note(Ingest.Note.FORMER).split(" "))
                .filter(id -> !id.isEmpty())
                .forEach(trail.former::add);
        var isNew = trail.former.add(left);
        node.note(Ingest.Note.FORMER, String.join(" ", trail.former));
        trail.isMoving = true;
        node.call(TargetNode.INGEST, "TAKE");
        if ((isReached && node.hasAllOf(left, PATIENCE))
                || trail.isComplete(node.state().token())) {
            if (isNew) {
                trail.former.remove(left);
                node.note(Ingest.Note.FORMER, String.join(" ", trail.former));
            }
            progress.note("continuing at the member %s", self);
        } else {
            progress.note(
                    "continuing at the member %s. The last writes at %s may count twice when it returns; the switch needs it back or forgotten, and repairs these keys",
                    self, left);
        }
        trail.replica = self;
        trail.isMoving = false;
    }
}
