package io.minidote.doors.redis.strong;

import io.minidote.base.Bytes;
import io.minidote.budget.HeapFull;
import io.minidote.clock.CausalReader;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.access.RequestScope;
import io.minidote.doors.redis.access.UserRights;
import io.minidote.doors.redis.command.Attempt;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Permissions;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.StoredReply;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.RespWriter;
import io.minidote.doors.redis.script.ScriptContext;
import io.minidote.doors.users.Users;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/// Turns a forwarded request into the intent that the leader runs. Used by the writer only.
public final class Evaluation implements Function<Bytes, Intent> {

    /// Maximum number of users whose parsed rights are kept.
    private static final int USERS = 1_000;

    /// The client in the log of denials.
    private static final String CLIENT = "a forwarded strong write";

    private final ScriptContext door;
    private final Users users;
    private final Map<Bytes, UserRights> rights = new HashMap<>();
    private final UserRights defaultOfEdges;
    private final RespWriter writer;

    public Evaluation(ScriptContext door, Users users) {
        this.door = door;
        this.users = users;
        defaultOfEdges = new UserRights(users, users.defaultOfEdges(), () -> CLIENT);
        writer = new RespWriter(door.options().limits().clientOutput());
    }

    @Override
    public Intent apply(Bytes command) {
        var in = new CausalReader(command);
        var sender = Forwarded.Sender.read(in);
        var forwarded = Forwarded.read(in, door, rightsOf(sender.user()));
        var intent =
                sender.id().isPresent() ? once(forwarded, sender) : encoding(forwarded, sender);
        return intent.instead(writing -> {
            try (var _ = Charges.open(writing)) {
                return intent.on(writing);
            } catch (HeapFull full) {
                return new Intent.Outcome.Refused(HeapFull.WHY);
            } catch (RespWriter.TooLong tooLong) {
                return new Intent.Outcome.Refused(
                        "the reply would exceed limit.client-output; nothing has happened");
            }
        });
    }

    private UserRights rightsOf(Bytes user) {
        if (rights.size() == USERS) {
            rights.clear();
        }
        return rights.computeIfAbsent(user, name -> new UserRights(users, name, () -> CLIENT));
    }

    private Intent encoding(Forwarded forwarded, Forwarded.Sender sender) {
        var byCommand = forwarded.kind() != Forwarded.Kind.COMMAND;
        return writing -> {
            var outcome = run(forwarded, sender, writing);
            return outcome instanceof Intent.Outcome.Done(Answer answer)
                    ? new Intent.Outcome.Done(
                            LeaderReply.write(answer, byCommand, sender.protocol(), writer))
                    : outcome;
        };
    }

    private Intent once(Forwarded forwarded, Forwarded.Sender sender) {
        Intent intent =
                writing -> {
                    var outcome = run(forwarded, sender, writing);
                    return outcome instanceof Intent.Outcome.Done(Answer answer)
                                    && StoredReply.isNothing(answer)
                            ? LeaderReply.unkept(answer)
                            : outcome;
                };
        return intent.once(
                sender.id().orElseThrow(), answer -> StoredReply.write((Answer) answer, writer));
    }

    private Intent.Outcome run(Forwarded sent, Forwarded.Sender sender, Writing writing) {
        var isOfEdge = sender.user().equals(Users.DEFAULT) && !writing.conditions().scope().isAll();
        var forwarded = isOfEdge ? sent.as(defaultOfEdges) : sent;
        var attempt = new Attempt(writing);
        if (forwarded.kind() == Forwarded.Kind.COMMAND) {
            var answer =
                    answer(forwarded.requests().getFirst(), attempt, Permissions.Context.TOPLEVEL);
            return attempt.outcome(answer instanceof Answer.Later ? Answer.NO_ARRAY : answer);
        }
        if (forwarded.kind() == Forwarded.Kind.UNWATCHABLE
                || !forwarded.watched().isEmpty()
                        && writing.conditions().touched(forwarded.watched())) {
            return new Intent.Outcome.Done(Answer.NO_ARRAY);
        }
        var answers = new ArrayList<Answer>();
        for (var request : forwarded.requests()) {
            if (!attempt.hasFailed()) {
                answers.add(answer(request, attempt, Permissions.Context.EXEC));
            }
        }
        return attempt.outcome(new Answer.Many(answers));
    }

    /// The client's own door answers a command about the connection afterwards.
    private Answer answer(Request request, Attempt attempt, Permissions.Context place) {
        var command = door.commands().asked(request).orElse(null);
        if (command == null) {
            return Errors.unknownCommand(request);
        }
        var reading = command.reading();
        var changing = command.changing();
        if (reading.isEmpty() && changing.isEmpty()) {
            return Answer.NIL;
        }
        var refused = request.login().orElseThrow().refuses(command, request, attempt, place);
        if (refused.isPresent()) {
            return refused.get();
        }
        if (command.has(Trait.ONLY_AT_HUBS) && attempt.conditions().isForEdge()) {
            return Errors.ONLY_AT_HUBS;
        }
        var foreign = RequestScope.refusalInGroup(attempt.conditions().scope(), command, request);
        if (foreign.isPresent()) {
            return foreign.get();
        }
        return reading.isPresent()
                ? reading.get().answer(attempt, request)
                : attempt.answer(changing.orElseThrow(), request);
    }
}
