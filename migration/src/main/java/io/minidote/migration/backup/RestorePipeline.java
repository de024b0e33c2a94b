package io.minidote.migration.backup;

import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.doors.heap.HeapFull;
import io.minidote.migration.load.Capacity;
import io.minidote.migration.load.Window;
import io.minidote.replica.RefusalCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/// Sends the requests of a restore ahead of their replies, and repeats those that can still
/// succeed.
final class RestorePipeline {

    /// Maximum time without any arrival of requested rights, or without room in the heap.
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final Duration PAUSE = Duration.ofMillis(20);

    /// Each refusal for heap costs the node a collection.
    private static final Duration HEAP_PAUSE = Duration.ofMillis(500);

    /// Maximum number and size of the transactions that empty one key.
    private static final int STEPS = 1 << 20;

    private static final long STEP_BYTES = 8 << 20;

    /// The messages of earlier releases, which have no codes, begin with these words.
    private static final Map<RefusalCode, List<String>> EARLIER =
            Map.of(
                    RefusalCode.TOOLARGE,
                            List.of("the transaction takes", "a transaction has at most"),
                    RefusalCode.NORIGHTS, List.of("lowering the counter_b needs rights"));

    private record Sent(BackupFile.Name name, List<String> words, boolean replaces) {}

    private record Refused(Sent request, String why) {}

    /// The keys that did not get their data, each with the reason.
    final Map<BackupFile.Name, String> problems = new LinkedHashMap<>();

    /// The keys with a set that could not be emptied.
    final Set<BackupFile.Name> kept = new LinkedHashSet<>();

    /// The keys with a set that refused some elements.
    final Set<BackupFile.Name> incomplete = new LinkedHashSet<>();

    private final RespConnection connection;
    private final Capacity limits;
    private final Window<Sent> window;
    private final List<Refused> again = new ArrayList<>();

    /// Whether each request is finished before the next, so that any can be repeated.
    private boolean isStepwise;

    /// False after a futile wait for heap: each further key would take as long.
    private boolean awaitsHeap = true;

    RestorePipeline(RespConnection connection, Capacity limits) {
        this.connection = connection;
        this.limits = limits;
        window = new Window<>(connection, this::accept);
    }

    /// A request may be repeated after later ones, unless [#finish] is called between them.
    ///
    /// @param replaces whether it empties its key first
    void send(BackupFile.Name name, List<String> words, boolean replaces) throws IOException {
        if (again.size() >= Window.REQUESTS) {
            finish();
        }
        send(new Sent(name, words, replaces));
        if (isStepwise) {
            finish();
        }
    }

    /// Removes the keys that lacked heap from the [#problems], and returns them. They must be sent
    /// from their start, because later portions may have overtaken the refused one.
    Set<BackupFile.Name> beginRepetition() {
        var names = new LinkedHashSet<BackupFile.Name>();
        problems.forEach((name, why) -> {
            if (lacksHeap(why)) {
                names.add(name);
            }
        });
        problems.keySet().removeAll(names);
        isStepwise = true;
        return names;
    }

    private static boolean lacksHeap(String why) {
        return why.contains(HeapFull.WHY);
    }

    private boolean isHeapMissing() {
        return again.stream().map(Refused::why).anyMatch(RestorePipeline::lacksHeap);
    }

    private void send(Sent request) throws IOException {
        connection.send(request.words());
        window.add(request, request.words().stream().mapToLong(String::length).sum());
    }

    /// Waits until each request has succeeded or is among the [#problems].
    void finish() throws IOException {
        window.drain();
        var until = System.nanoTime() + PATIENCE.toNanos();
        while (!again.isEmpty() && System.nanoTime() < until) {
            LockSupport.parkNanos((isHeapMissing() ? HEAP_PAUSE : PAUSE).toNanos());
            var refused = List.copyOf(again);
            again.clear();
            for (var each : refused) {
                if (isTooLarge(each.why())) {
                    emptyInSteps(each.request().name());
                }
            }
            for (var each : refused) {
                send(each.request());
            }
            window.drain();
            if (again.size() < refused.size()) {
                until = System.nanoTime() + PATIENCE.toNanos();
            }
        }
        awaitsHeap &= !isHeapMissing();
        again.forEach(each -> problems.putIfAbsent(each.request().name(), each.why()));
        again.clear();
    }

    /// Portions fit a transaction. So the cause is the reset of the old content, which names each
    /// field.
    private boolean isTooLarge(String why) {
        return limits.isUpgraded() && has(why, RefusalCode.TOOLARGE);
    }

    static boolean has(String why, RefusalCode code) {
        return code.marks(why)
                || EARLIER.getOrDefault(code, List.of()).stream().anyMatch(why::startsWith);
    }

    private void emptyInSteps(BackupFile.Name name) throws IOException {
        var size = Long.toString(Math.min(STEP_BYTES, limits.transaction() / 2));
        for (var step = 0; step < STEPS; step++) {
            if (!connection
                    .call("MINIDOTE.CLEAR", name.bucket(), name.key(), size)
                    .equals(new Reply.Text("MORE"))) {
                return;
            }
        }
    }

    private void accept(Sent request, Reply reply) {
        switch (reply) {
            case Reply.Failure(var error) when error.startsWith("ERR ") -> {
                var why = error.substring(4);
                if (has(why, RefusalCode.NORIGHTS)
                        || isTooLarge(why) && request.replaces()
                        || lacksHeap(why) && awaitsHeap && (isStepwise || request.replaces())) {
                    again.add(new Refused(request, why));
                } else {
                    problems.putIfAbsent(request.name(), why);
                }
            }
            // An error such as OOM applies to all later keys too.
            case Reply.Failure(var error) ->
                    throw new CommandFailed(
                            ExitCode.FAILED,
                            "stopped at %s: %s. Mend that, and restore it again"
                                    .formatted(request.name(), error));
            case Reply.Text(var status) when status.equals("KEPT") -> kept.add(request.name());
            case Reply.Text(var status) when status.equals("INCOMPLETE") ->
                    incomplete.add(request.name());
            default -> {}
        }
    }
}
