package io.minidote.doors.redis.connection;

import io.minidote.doors.heap.FreeHeap;
import io.minidote.doors.heap.HeapFull;
import io.minidote.doors.heap.HeapMeter;
import io.minidote.doors.heap.HeldResults;
import io.minidote.doors.redis.access.Login;
import io.minidote.doors.redis.command.Attempt;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Action;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Limits;
import io.minidote.doors.users.UserData;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/// The commands of a client since MULTI, which EXEC runs as one transaction.
final class Multi {

    private record Queued(Command command, Request request) {}

    /// The approximate memory of a queued command, without its words.
    private static final int EACH = 100;

    private final Connection connection;
    private final Limits limits;
    private final List<Queued> queue = new ArrayList<>();
    private long bytes;
    private long weight;
    private boolean spoilt;
    private int database;

    /// Whether CLIENT CACHING preceded MULTI.
    private final boolean choseCaching;

    /// Shows EXEC to the monitors, behind the commands.
    private Runnable showExec = () -> {};

    /// @param database of the connection at MULTI
    Multi(Connection connection, int database) {
        this.connection = connection;
        limits = connection.door().options().limits();
        this.database = database;
        choseCaching = connection.tracking().hasChosen();
    }

    /// The database of the next command, which a SELECT before it may have changed.
    int database() {
        return database;
    }

    /// Makes EXEC fail, because a command was refused.
    void spoil() {
        spoilt = true;
        queue.clear();
        weight = 0;
    }

    boolean spoilt() {
        return spoilt;
    }

    /// Returns QUEUED, or the error that makes EXEC fail.
    Answer add(Command command, Request request) {
        for (var i = 0; i < request.size(); i++) {
            bytes += request.word(i).length();
        }
        if (bytes > limits.query()) {
            spoil();
            return Answer.error(
                    "the commands of a transaction have at most %d bytes (limit.query)"
                            .formatted(limits.query()));
        }
        try {
            FreeHeap.toGrow(queue.size());
        } catch (HeapFull full) {
            spoil();
            return Errors.HEAP_FULL;
        }
        if (!spoilt) {
            queue.add(new Queued(command, request));
            weight += EACH + request.weight();
        }
        if (command.name().equals("select")) {
            request.word(1)
                    .integer()
                    .ifPresent(index -> {
                        if (index >= 0 && index < request.databases()) {
                            database = (int) index;
                        }
                    });
        }
        return Answer.QUEUED;
    }

    /// The approximate memory of the queue.
    long weight() {
        return weight;
    }

    int size() {
        return queue.size();
    }

    /// Whether a command may change data; if none does, one view is enough.
    boolean changes() {
        return queue.stream().anyMatch(each -> each.command().changing().isPresent());
    }

    boolean has(BiPredicate<Command, Request> test) {
        return queue.stream().anyMatch(each -> test.test(each.command(), each.request()));
    }

    void endsWith(Runnable showExec) {
        this.showExec = showExec;
    }

    /// Whether a command may need more memory.
    boolean adds() {
        return queue.stream()
                .anyMatch(each ->
                        each.command().manner().flags().contains("denyoom")
                                || each.command().runsScripts());
    }

    List<Request> requests() {
        return queue.stream().map(Queued::request).toList();
    }

    /// The last command, which represents the whole queue.
    Request last() {
        return queue.getLast().request();
    }

    /// Determines for which reader the keys of each command are remembered.
    void beginTracking() {
        if (connection.tracking().isOn() || talks()) {
            var requests = connection.tracking().beginTransaction(requests(), choseCaching);
            for (var i = 0; i < queue.size(); i++) {
                queue.set(i, new Queued(queue.get(i).command(), requests.get(i)));
            }
        }
    }

    /// Remembers the keys that are read, if the client tracks them.
    void remember() {
        queue.forEach(
                each -> connection.door().invalidations().reads(each.command(), each.request()));
    }

    /// Whether a command is about the connection.
    boolean talks() {
        return queue.stream().anyMatch(each -> talking(each.command()).isPresent());
    }

    /// Whether a command is WAIT, which needs the number of members with the earlier updates.
    boolean asksForCopies() {
        return queue.stream().anyMatch(each -> each.command().name().equals("wait"));
    }

    /// Runs the commands about the connection, after all others.
    ///
    /// @param answered the replies so far, with a place for each command
    /// @return all replies
    Answer talk(Answer answered) {
        var answer = answered instanceof Answer.Many(var others) ? talk(others) : answered;
        connection.tracking().endTransaction();
        return answer;
    }

    private Answer talk(List<Answer> others) {
        var answers = new ArrayList<>(others);
        var held = new HeldResults();
        connection.tracking().choose(choseCaching);
        for (var i = 0; i < queue.size(); i++) {
            var each = queue.get(i);
            var talking = talking(each.command());
            if (talking.isPresent()) {
                var began = System.nanoTime();
                answers.set(i, done(each, began, talk(each, talking.get(), held)));
            }
        }
        connection.tracking().choose(false);
        return whole(answers);
    }

    private Answer talk(Queued queued, Command.Talking talking, HeldResults held) {
        try {
            return refused(queued, UserData.of(connection.door().replica().view()))
                    .orElseGet(() -> held.add(() -> talking.answer(connection, queued.request())));
        } catch (HeapFull full) {
            return Errors.HEAP_FULL;
        }
    }

    /// All replies. Another thread encodes them if any takes long.
    private static Answer whole(List<Answer> answers) {
        var all = new Answer.Many(answers);
        return answers.stream().anyMatch(Answer.Apart.class::isInstance)
                ? new Answer.Apart(() -> all)
                : all;
    }

    /// Whether it takes long to read all of it.
    boolean isLong(ReadContext context) {
        return queue.stream()
                .anyMatch(each -> LongReads.isLong(each.command(), each.request(), context));
    }

    /// Runs the commands if none changes data.
    Answer read(ReadContext context) {
        var answers = new ArrayList<Answer>(queue.size());
        var meter = new HeapMeter();
        try {
            for (var each : queue) {
                meter.check();
                connection.show(each.command(), each.request());
                answers.add(
                        each.command()
                                .reading()
                                .map(reading -> read(each, reading, context))
                                .orElse(Answer.NIL));
            }
            return new Answer.Many(answers);
        } catch (HeapFull full) {
            return Errors.HEAP_FULL;
        } finally {
            showExec.run();
        }
    }

    private Answer read(Queued queued, Command.Reading reading, ReadContext context) {
        var began = System.nanoTime();
        var request = queued.request();
        return done(
                queued,
                began,
                refused(queued, context)
                        .orElseGet(() -> reading.answer(context.metered(request), request)));
    }

    /// Runs no command, because a watched key has changed.
    Intent.Outcome abort() {
        showExec.run();
        return new Intent.Outcome.Done(Answer.NO_ARRAY);
    }

    /// Runs the commands on data. A failed command gives its error, and the others still run.
    Intent.Outcome write(Writing writing) {
        try {
            return writeEach(writing);
        } catch (HeapFull full) {
            return new Intent.Outcome.Refused(HeapFull.WHY);
        } finally {
            showExec.run();
        }
    }

    private Intent.Outcome writeEach(Writing writing) {
        var meter = new HeapMeter();
        var context = ReadContext.of(writing);
        var attempt = new Attempt(writing);
        var answers = new ArrayList<Answer>(queue.size());
        for (var each : queue) {
            if (attempt.hasFailed()) {
                break;
            }
            meter.check();
            connection.show(each.command(), each.request());
            var began = System.nanoTime();
            var reading = each.command().reading();
            var changing = each.command().changing();
            var refused = refused(each, context);
            if (refused.isPresent()) {
                answers.add(done(each, began, refused.get()));
            } else if (reading.isPresent()) {
                var answer =
                        LongReads.answer(
                                each.command(),
                                each.request(),
                                context.metered(each.request()),
                                reading.get());
                answers.add(done(each, began, answer));
            } else if (changing.isPresent()) {
                connection.door().keyEvents().note(writing.next(), each.command(), each.request());
                answers.add(done(each, began, attempt.answer(changing.get(), each.request())));
            } else {
                answers.add(Answer.NIL);
            }
        }
        return attempt.outcome(talks() ? new Answer.Many(answers) : whole(answers));
    }

    /// Whether the user has lost the right to a command since it was queued.
    private Optional<Answer> refused(Queued queued, UserData data) {
        return connection
                .login()
                .refuses(queued.command(), queued.request(), data, Login.Context.EXEC);
    }

    /// Adds a command to the statistics.
    private Answer done(Queued queued, long began, Answer answer) {
        var commandStats = connection.door().commandStats();
        commandStats.answered(answer);
        return commandStats.done(
                queued.command(), queued.request(), connection.clientInfo(), began, answer);
    }

    /// Whether a command is allowed between MULTI and EXEC.
    static boolean admits(Command command) {
        return command.reading().isPresent()
                || command.changing().isPresent()
                || talking(command).isPresent();
    }

    /// The action of a command in a transaction, if it uses only its connection.
    static Optional<Command.Talking> talking(Command command) {
        return switch (command.action()) {
            case Action.Talk(var talking) -> Optional.of(talking);
            case Action.Contain(var alone) -> Optional.of(alone);
            case Action.Flow(ConnectionStep step) -> step.queued().map(ConnectionGroup::command);
            case Action.Flow _ -> Optional.empty();
            case Action.Read _, Action.ReadAll _, Action.Write _, Action.Refuse _ ->
                    Optional.empty();
        };
    }
}
