package io.minidote.migration.backup;

import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.migration.load.Capacity;
import io.minidote.migration.load.Overload;
import io.minidote.migration.load.Progress;
import io.minidote.migration.load.Window;
import io.minidote.replica.RefusalCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// Sends the requests of a restore ahead of their replies, and repeats those that can still
/// succeed.
final class RestorePipeline {

    /// Maximum time without any arrival of requested rights.
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final Duration PAUSE = Duration.ofMillis(20);

    /// Maximum number and size of the transactions that empty one key.
    private static final int STEPS = 1 << 20;

    private static final long STEP_BYTES = 8 << 20;

    private record Sent(BackupFile.Name name, List<String> words, boolean replaces) {}

    private record Refused(Sent request, String why, boolean isOverload) {}

    /// The keys that did not get their data, each with the reason.
    KeyNotes problems = new KeyNotes();

    /// The keys with a set that could not be emptied.
    final KeyNotes kept = KeyNotes.forReport();

    /// The keys with a set that refused some elements.
    private final KeyNotes incomplete = new KeyNotes();

    private final RespConnection connection;
    private final Capacity limits;
    private final Progress progress;
    private final Window<Sent> window;
    private final List<Refused> again = new ArrayList<>();

    /// The keys that did not get their data because of an [Overload].
    private KeyNotes interrupted = new KeyNotes();

    /// Whether each request is finished before the next, so that any can be repeated.
    private boolean isStepwise;

    /// False after an [Overload] that has not ended: each further key would wait as long.
    private boolean isPatient = true;

    RestorePipeline(RespConnection connection, Capacity limits, Progress progress) {
        this.progress = progress;
        this.connection = connection;
        this.limits = limits;
        window = new Window<>(connection, this::accept);
    }

    /// A request may be repeated after later ones, unless [#finish] is called between them.
    ///
    /// @param replaces whether it empties its key first
    void send(BackupFile.Name name, List<String> words, boolean replaces) throws IOException {
        if (again.size() >= Window.REQUESTS || isOverloaded()) {
            finish();
        }
        send(new Sent(name, words, replaces));
        if (isStepwise) {
            finish();
        }
    }

    boolean hasFailed(BackupFile.Name name) {
        return problems.has(name) || interrupted.has(name);
    }

    /// Ends the deletion or the import, and reports all keys at which it has failed.
    void moveProblemsTo(KeyNotes report) {
        report.include(problems);
        report.include(interrupted);
        incomplete.forEach((name, why) -> {
            if (!hasFailed(name)) {
                report.add(name, why);
            }
        });
        problems = new KeyNotes();
        interrupted = new KeyNotes();
    }

    /// Takes the [#interrupted] keys. They must be sent from their start, because later portions
    /// may have overtaken the refused one.
    KeyNotes beginRepetition() {
        var names = interrupted;
        interrupted = new KeyNotes();
        isStepwise = true;
        return names;
    }

    private boolean isOverloaded() {
        return !again.isEmpty() && again.stream().anyMatch(Refused::isOverload);
    }

    private void send(Sent request) throws IOException {
        connection.send(request.words());
        window.add(request, request.words().stream().mapToLong(String::length).sum());
    }

    /// Waits until each request has succeeded or has failed for good.
    void finish() throws IOException {
        window.drain();
        again.stream()
                .filter(Refused::isOverload)
                .findFirst()
                .ifPresent(each -> progress.note("%s", Overload.note(each.why())));
        var since = System.nanoTime();
        var hasRecovered = false;
        while (!again.isEmpty()
                && System.nanoTime() - since
                        < (isOverloaded() ? Overload.PATIENCE : PATIENCE).toNanos()) {
            var wasOverloaded = isOverloaded();
            LockSupport.parkNanos((wasOverloaded ? Overload.PAUSE : PAUSE).toNanos());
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
            // The wait for rights begins after the first overload.
            var recovers = wasOverloaded && !isOverloaded() && !hasRecovered;
            hasRecovered |= recovers;
            if (again.size() < refused.size() || recovers) {
                since = System.nanoTime();
            }
        }
        isPatient &= !isOverloaded();
        again.forEach(this::giveUp);
        again.clear();
    }

    private void giveUp(Refused refused) {
        var name = refused.request().name();
        if (!hasFailed(name)) {
            (refused.isOverload() ? interrupted : problems).add(name, refused.why());
        }
    }

    /// Portions fit a transaction. So the cause is the reset of the old content, which names each
    /// field.
    private boolean isTooLarge(String why) {
        return !limits.equals(Capacity.UNKNOWN) && RefusalCode.TOOLARGE.marks(why);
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
            case Reply.Failure(var error)
                    when error.startsWith("ERR ") || isPatient && Overload.marks(error) -> {
                var why = error.replaceFirst("^ERR ", "");
                var refused = new Refused(request, why, Overload.marks(error));
                if (RefusalCode.NORIGHTS.marks(why)
                        || isTooLarge(why) && request.replaces()
                        || refused.isOverload()
                                && isPatient
                                && (isStepwise || request.replaces())) {
                    again.add(refused);
                } else {
                    giveUp(refused);
                }
            }
            // An error such as OOM applies to all later keys too.
            case Reply.Failure(var error) ->
                    throw new CommandFailed(
                            ExitCode.FAILED,
                            "stopped at %s: %s. Mend that, and restore it again"
                                    .formatted(request.name(), error));
            case Reply.Text(var status) when status.equals("KEPT") -> kept.add(request.name(), "");
            case Reply.Text(var status) when status.equals("INCOMPLETE") ->
                    incomplete.add(
                            request.name(),
                            "it lacks the elements that its set_2p has removed for ever");
            default -> {}
        }
    }
}
