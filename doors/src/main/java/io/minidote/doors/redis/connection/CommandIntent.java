package io.minidote.doors.redis.connection;

import io.minidote.doors.redis.access.Login;
import io.minidote.doors.redis.command.Attempt;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import io.minidote.state.Location;
import java.util.Optional;

/// A command that changes data, as the [Intent] that the writer runs.
final class CommandIntent implements Intent {

    private final Connection connection;
    private final Command command;
    private final Request request;
    private final Command.Changing changing;

    /// Made in advance, because the writer's thread has more to do than those of connections.
    private final Optional<Location> firstKey;

    private UpdateGate gate = new UpdateGate();

    /// The one before it in a batch: it ends when this one begins. Reading the clock takes as long
    /// as a small part of an update.
    private Optional<CommandIntent> before = Optional.empty();

    /// By [System#nanoTime]; 0 until then. Used by the writer's thread.
    private long ended;

    CommandIntent(
            Connection connection, Command command, Request request, Command.Changing changing) {
        this.connection = connection;
        this.command = command;
        this.request = request;
        this.changing = changing;
        var at = command.firstKeyAt(request);
        firstKey =
                at > 0
                        ? Optional.of(new Location(request.bucket(), request.word(at)))
                        : Optional.empty();
    }

    /// Makes it a part of a batch.
    ///
    /// @param before the intent directly before it
    void join(UpdateGate gate, Optional<CommandIntent> before) {
        this.gate = gate;
        this.before = before;
    }

    /// Prevents that it and its batch run, unless they have begun. From any thread.
    boolean giveUp() {
        return gate.giveUp();
    }

    @Override
    public Outcome on(Writing writing) {
        return gate.begin()
                ? permitted(writing, this::carryOut)
                : new Outcome.Refused("it was given up");
    }

    /// Runs an intent if the client's user has the right to the command. A blocked command is
    /// checked again each time that it is tried.
    private Outcome permitted(Writing writing, Intent intent) {
        var refused =
                connection
                        .login()
                        .refuses(command, request, ReadContext.of(writing), Login.Context.TOPLEVEL);
        if (refused.isPresent()) {
            return new Outcome.Done(refused.get());
        }
        var outcome = intent.on(writing);
        return outcome instanceof Outcome.Expects expects
                ? expects.with(again -> later -> permitted(later, again))
                : outcome;
    }

    private Outcome carryOut(Writing writing) {
        var began =
                before.isPresent() && before.get().ended != 0
                        ? before.get().ended
                        : System.nanoTime();
        connection.show(command, request);
        var outcome = Attempt.run(writing, changing, request);
        // The replies to other outcomes are not known yet.
        var answer = outcome instanceof Outcome.Done(Answer known) ? known : Answer.OK;
        ended = System.nanoTime();
        connection
                .door()
                .commandStats()
                .countUpdate(command, request, connection.clientInfo(), ended - began, answer);
        return outcome;
    }

    @Override
    public long bytes() {
        return request.weight();
    }

    @Override
    public Optional<Location> firstKey() {
        return firstKey;
    }

    @Override
    public boolean isAboutOneKey() {
        return command.keys() == Command.Keys.ONE && command.isBrief();
    }

    @Override
    public boolean isBrief() {
        return command.isBrief();
    }
}
