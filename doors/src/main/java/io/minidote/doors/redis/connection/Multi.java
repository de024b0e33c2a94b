package io.minidote.doors.redis.connection;

import io.minidote.budget.HeapFull;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.access.MoveRefusals;
import io.minidote.doors.redis.access.RequestSlots;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.LongReads;
import io.minidote.doors.redis.client.RedisRoute;
import io.minidote.doors.redis.command.Attempt;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Permissions;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Limits;
import io.minidote.doors.redis.strong.Forwarded;
import io.minidote.doors.redis.strong.Placement;
import io.minidote.doors.users.User;
import io.minidote.replica.CopyNeed;
import io.minidote.replica.Writing;
import io.minidote.shard.Slots;
import io.minidote.state.Location;
import io.minidote.state.StrongKeys;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The commands of a client since MULTI, which EXEC runs as one transaction.
///
/// The writer may refuse the whole transaction. So `SELECT`, `SUBSCRIBE` and the like take effect
/// only after it has succeeded.
final class Multi extends WriterCall {

    private record Queued(RedisRoute route, Request request) {
        Command command() {
            return route.command();
        }
    }

    /// The approximate memory of a queued command, without its words.
    private static final int EACH = 100;

    /// This number of small commands is still small.
    private static final int FEW = 16;

    private final Client client;
    private final Tracking tracking;
    private final Limits limits;
    private final List<Queued> queue = new ArrayList<>();
    private long bytes;
    private long weight;
    private boolean spoilt;
    private boolean changes;
    private boolean talks;
    private boolean changesUsers;
    private boolean isBrief = true;
    private boolean isSmall = true;
    private int database;
    private int slot = Slots.NONE;

    /// Whether CLIENT CACHING preceded MULTI.
    private final boolean choseCaching;

    /// Shows EXEC to the monitors, behind the commands.
    private Runnable showExec = () -> {};

    /// The keys that must not have changed.
    private List<WatchCall> watched = List.of();

    /// @param database of the connection at MULTI
    Multi(Client client, Tracking tracking, CommandRunner.Each runners, int database) {
        super(runners);
        this.client = client;
        this.tracking = tracking;
        limits = client.door().options().limits();
        this.database = database;
        choseCaching = tracking.hasChosen();
    }

    /// The database of the next command, which a SELECT before it may have changed.
    int database() {
        return database;
    }

    /// Makes EXEC fail, because a command was refused.
    void spoil() {
        spoilt = true;
        queue.clear();
        changes = false;
        weight = 0;
    }

    @Override
    int slot() {
        return queue.stream()
                .mapToInt(each -> MoveRefusals.slot(each.command(), each.request()))
                .reduce(Slots.NONE, Slots::common);
    }

    boolean crossesSlots() {
        return slot == Slots.SEVERAL;
    }

    boolean choseCaching() {
        return choseCaching;
    }

    boolean spoilt() {
        return spoilt;
    }

    /// Returns QUEUED, or the error that makes EXEC fail.
    Answer add(RedisRoute route, Request request) {
        var command = route.command();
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
            Charges.listed(queue.size());
        } catch (HeapFull full) {
            spoil();
            return Errors.HEAP_FULL;
        }
        if (!spoilt) {
            queue.add(new Queued(route, request));
            slot = RequestSlots.add(slot, command, request);
            changes |= route.isOnData() && !route.isRead();
            talks |= route.talking().isPresent();
            changesUsers |= route.changesUsers();
            isBrief &= route.isBrief();
            isSmall &= route.isSmall() && queue.size() <= FEW;
            weight += EACH + request.weight();
        }
        if (command.has(Trait.CHOOSES_DATABASE)) {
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
    @Override
    public long bytes() {
        return weight;
    }

    int size() {
        return queue.size();
    }

    /// Whether a command may change data; if none does, one view is enough.
    boolean changes() {
        return changes;
    }

    boolean has(BiPredicate<Command, Request> test) {
        return queue.stream().anyMatch(each -> test.test(each.command(), each.request()));
    }

    void endsWith(Runnable showExec, List<WatchCall> watched) {
        this.showExec = showExec;
        this.watched = watched;
    }

    List<Request> requests() {
        return queue.stream().map(Queued::request).toList();
    }

    /// Determines for which reader the keys of each command are remembered.
    void beginTracking() {
        if (tracking.isOn() || talks()) {
            var requests = tracking.beginTransaction(requests(), choseCaching);
            for (var i = 0; i < queue.size(); i++) {
                queue.set(i, new Queued(queue.get(i).route(), requests.get(i)));
            }
        }
    }

    /// Records the use of the keys, and remembers those that are read if the client tracks them.
    void remember() {
        for (var each : queue) {
            runners.here().noteUse(each.route(), each.request());
            client.door().invalidations().reads(each.command(), each.request());
        }
    }

    /// Whether a command is about the connection.
    boolean talks() {
        return talks;
    }

    /// Whether a command is WAIT, which needs the number of members with the earlier updates.
    boolean asksForCopies() {
        return talks && queue.stream().anyMatch(each -> each.command().has(Trait.COUNTS_COPIES));
    }

    /// Runs the commands about the connection, after all others.
    ///
    /// @param answered the replies so far, with a place for each command
    /// @return all replies
    Answer talk(Answer answered) {
        var answer = answered instanceof Answer.Many(var others) ? talk(others) : answered;
        tracking.endTransaction();
        return answer;
    }

    private Answer talk(List<Answer> others) {
        var answers = new ArrayList<>(others);
        var held = new AtomicLong();
        tracking.choose(choseCaching);
        for (var i = 0; i < queue.size(); i++) {
            var each = queue.get(i);
            var talking = each.route().talking();
            if (talking.isPresent()) {
                var began = System.nanoTime();
                answers.set(
                        i,
                        counted(
                                runners.here()
                                        .done(
                                                each.route(),
                                                each.request(),
                                                began,
                                                talk(each, talking.get(), held))));
            }
        }
        tracking.choose(false);
        return whole(answers);
    }

    private Answer talk(Queued queued, Command.Talking talking, AtomicLong held) {
        Supplier<Answer> reply = () -> talking.answer(client.connected(), queued.request());
        return runners.here()
                .refuses(
                        queued.route(),
                        queued.request(),
                        client.login().now(),
                        Permissions.Context.EXEC)
                .orElseGet(() -> Errors.unlessFull(() -> Charges.behind(held, reply)));
    }

    /// All replies. Another thread encodes them if any takes long.
    private static Answer whole(List<Answer> answers) {
        var all = new Answer.Many(answers);
        for (var answer : answers) {
            if (answer instanceof Answer.Apart) {
                return new Answer.Apart(() -> all);
            }
        }
        return all;
    }

    /// That of the first command that has one.
    Fact.@Nullable Preparation preparation() {
        for (var each : queue) {
            var preparation = each.command().fact(Fact.Preparation.class);
            if (preparation != null) {
                return preparation;
            }
        }
        return null;
    }

    /// Whether it takes long to read all of it.
    boolean isLong(ReadContext context) {
        return queue.stream()
                .anyMatch(each -> LongReads.isLong(each.route(), each.request(), context));
    }

    @Override
    Answer read(CommandRunner runner, ReadContext context) {
        try (var _ = Charges.open()) {
            return Errors.unlessFull(() -> runEach(runner, context, runner.user(context), null));
        } finally {
            showExec.run();
        }
    }

    /// Runs the commands on data, unless a watched key has changed.
    @Override
    Outcome run(Writing writing, Optional<User> user) {
        try {
            if (!watched.isEmpty() && WatchCall.touched(watched, writing)) {
                return new Outcome.Done(Answer.NO_ARRAY);
            }
            var attempt = new Attempt(writing);
            return attempt.outcome(runEach(runners.atWriter(), attempt, user, attempt));
        } finally {
            showExec.run();
        }
    }

    /// A failed command gives its error, and the others still run.
    ///
    /// @param attempt null if no command changes data
    private Answer runEach(
            CommandRunner runner,
            ReadContext context,
            Optional<User> first,
            @Nullable Attempt attempt) {
        var memory = Charges.current();
        var answers = new ArrayList<Answer>(queue.size());
        for (var each : queue) {
            if (attempt != null && attempt.hasFailed()) {
                break;
            }
            if (each.route().isSmall()) {
                memory.step();
            } else {
                memory.measure();
            }
            var user = changesUsers ? runner.user(context) : first;
            if (each.route().isRead()) {
                answers.add(
                        counted(
                                runner.read(
                                        each.route(),
                                        each.request(),
                                        context,
                                        user,
                                        Permissions.Context.EXEC)));
            } else if (attempt != null && each.route().isOnData()) {
                answers.add(counted(change(each.route(), each.request(), user, attempt)));
            } else {
                client.show(each.command(), each.request());
                answers.add(Answer.NIL);
            }
        }
        return talks ? new Answer.Many(answers) : whole(answers);
    }

    private Answer change(RedisRoute route, Request request, Optional<User> user, Attempt attempt) {
        var runner = runners.atWriter();
        var refused = runner.refuses(route, request, user, Permissions.Context.EXEC);
        if (refused.isPresent()) {
            return runner.done(route, request, runner.begin(route, request), refused.get());
        }
        client.door().keyEvents().note(attempt, route.command(), request);
        return runner.change(route, request, attempt);
    }

    /// Counts the error in a part of the reply.
    private Answer counted(Answer answer) {
        if (Charges.counts()) {
            client.door().commandStats().answered(answer);
        }
        return answer;
    }

    @Override
    Answer givenUp(Answer why) {
        return why instanceof Answer.Failure failure ? Errors.aborted(failure) : why;
    }

    @Override
    boolean isSmall() {
        return isSmall;
    }

    @Override
    boolean changesUsers() {
        return changesUsers;
    }

    @Override
    public CopyNeed copyNeed(Writing writing) {
        return queue.stream()
                .map(each -> each.command().copyNeed(each.request(), writing))
                .max(Comparator.naturalOrder())
                .orElse(CopyNeed.NEVER);
    }

    @Override
    public boolean isBrief() {
        return isBrief;
    }

    @Override
    public boolean onlyLooks() {
        return !changes && watched.isEmpty();
    }

    @Override
    public Optional<Location> firstKey() {
        return queue.isEmpty()
                ? Optional.empty()
                : queue.getFirst().route().firstKey(queue.getFirst().request());
    }

    // --- strong keys

    @Override
    public Placement placement(StrongKeys strong, ReadContext context, boolean wasDiverted) {
        var placement = Placement.LOCAL;
        for (var call : watched) {
            if (call.hasStrongKey(strong)) {
                return Placement.LEADER;
            }
        }
        for (var each : queue) {
            placement =
                    placement.and(
                            Placement.of(
                                    each.command(), each.request(), strong, context, wasDiverted));
        }
        return placement;
    }

    @Override
    public boolean meetsLife(View view) {
        return has((command, request) -> Placement.meetsLife(command, request, view));
    }

    @Override
    public boolean awaitsWriter() {
        return WatchCall.marks(watched) == null;
    }

    @Override
    public boolean needsTurn() {
        return WatchCall.hasExpiringField(watched);
    }

    @Override
    public Forwarded forwarded() {
        queue.forEach(each -> runners.here().forwards(each.route(), each.request()));
        var marks = WatchCall.marks(watched);
        return marks == null
                ? new Forwarded(Forwarded.Kind.UNWATCHABLE, requests(), List.of())
                : new Forwarded(Forwarded.Kind.TRANSACTION, requests(), marks);
    }

    @Override
    public void ranAtLeader(Answer answer) {
        if (answer instanceof Answer.Many(var answers)) {
            for (var i = 0; i < queue.size(); i++) {
                var each = queue.get(i);
                if (each.route().isOnData()) {
                    runners.here()
                            .ranAtLeader(each.route(), each.request(), counted(answers.get(i)));
                } else {
                    client.show(each.command(), each.request());
                }
            }
        }
        showExec.run();
    }
}
