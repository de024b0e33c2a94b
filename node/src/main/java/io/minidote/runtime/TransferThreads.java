package io.minidote.runtime;

import io.minidote.broadcast.StateChunk;
import io.minidote.replica.Input;
import io.minidote.state.View;
import io.minidote.storage.StateFiles;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Runs the file work of an incarnation's state transfers. Each lane has a thread while it has
/// work.
final class TransferThreads implements StateFiles.Host {

    private final Lifecycle node;
    private final int incarnation;
    private final Map<StateFiles.Lane, Executor> lanes = new ConcurrentHashMap<>();

    private TransferThreads(Lifecycle node) {
        this.node = node;
        incarnation = node.incarnation().number();
    }

    /// The files of the current incarnation.
    static StateFiles files(Lifecycle node) {
        return new StateFiles(
                node.incarnation().snapshots(),
                node.storage.replica(),
                StateChunk.USUAL_BYTES,
                new TransferThreads(node));
    }

    private Executor executor(StateFiles.Lane lane) {
        var name = node.options.thread("state-" + lane.name().toLowerCase(Locale.ROOT));
        var executor =
                new ThreadPoolExecutor(
                        1,
                        1,
                        200,
                        TimeUnit.MILLISECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().daemon().name(name).factory());
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    @Override
    public void run(StateFiles.Lane lane, Runnable work) {
        lanes.computeIfAbsent(lane, this::executor)
                .execute(() -> {
                    try {
                        work.run();
                    } catch (Throwable broken) { // the node must hear of anything
                        var current = node.incarnation();
                        if (current.number() == incarnation) {
                            node.failUnlessOver(current, broken);
                        }
                    }
                });
    }

    @Override
    public void tell(Input input) {
        node.mailbox.put(incarnation, input);
    }

    @Override
    public View published() {
        return node.gateway.view();
    }
}
