package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.access.MoveRefusals;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.client.RedisRoute;
import io.minidote.doors.redis.command.Attempt;
import io.minidote.doors.redis.command.Permissions;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.StoredReply;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.strong.Forwarded;
import io.minidote.doors.redis.strong.Placement;
import io.minidote.doors.users.User;
import io.minidote.replica.CopyNeed;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import io.minidote.state.Location;
import io.minidote.state.StrongKeys;
import io.minidote.state.View;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// One command that the writer runs: an update, or a read behind one.
final class CommandCall extends WriterCall {

    /// The interval at which a write looks whether a pause or a drain has ended.
    static final Duration WHILE_HELD = Duration.ofMillis(50);

    private final RedisRoute route;
    private final Request request;
    private final boolean onlyLooks;

    CommandCall(CommandRunner.Each runners, RedisRoute route, Request request, boolean onlyLooks) {
        super(runners);
        this.route = route;
        this.request = request;
        this.onlyLooks = onlyLooks;
    }

    RedisRoute route() {
        return route;
    }

    /// The words behind the request id, if it has one.
    Bytes[] words(Optional<StoredReply> kept) {
        return StoredReply.words(kept, request);
    }

    Bytes[] words() {
        return request.from(0).toArray(Bytes[]::new);
    }

    /// The words of a request that continues this blocked one. With a request id they stay the
    /// same, because they identify it.
    Bytes[] continued(Duration waited, Optional<StoredReply> kept) {
        var waiting = Objects.requireNonNull(route.waiting());
        return kept.isPresent()
                ? words(kept)
                : waiting.continued().apply(request, waited).toArray(Bytes[]::new);
    }

    @Override
    Outcome run(Writing writing, Optional<User> user) {
        var runner = runners.atWriter();
        if (onlyLooks && route.isDeferred()) {
            return new Outcome.Done(
                    runner.defer(route, request, ReadContext.of(writing), user, runners.here()));
        }
        if (onlyLooks) {
            return new Outcome.Done(
                    runner.read(
                            route,
                            request,
                            ReadContext.of(writing),
                            user,
                            Permissions.Context.TOPLEVEL));
        }
        var refused = runner.refuses(route, request, user, Permissions.Context.TOPLEVEL);
        if (refused.isPresent()) {
            return new Outcome.Done(refused.get());
        }
        var attempt = new Attempt(writing);
        return checkedAgain(attempt.outcome(runner.change(route, request, attempt), request));
    }

    /// A blocked command needs its rights each time that it is tried.
    private Outcome checkedAgain(Outcome outcome) {
        if (outcome instanceof Outcome.Expects expects) {
            return expects.with(again -> later -> isHeld() ? held(expects) : retry(later, again));
        }
        return outcome;
    }

    /// Whether the command changes data when it finds its element.
    boolean isWrite() {
        return route.command().manner().flags().contains("write");
    }

    /// The element may come from another replica while this one must not write. During a drain a
    /// reader must not see it either.
    boolean isHeld() {
        var door = DoorContext.of(request);
        return isWrite() ? door.holdsWrites() : door.replica().failover().isDraining();
    }

    private Outcome held(Outcome.Expects expects) {
        return checkedAgain(
                new Outcome.Expects(
                        expects.objects(),
                        expects.atMost(),
                        expects.otherwise(),
                        expects.again(),
                        List.of(),
                        WHILE_HELD,
                        this::isHeld));
    }

    private Outcome retry(Writing writing, Intent again) {
        var runner = runners.atWriter();
        var refused =
                runner.refuses(
                        route,
                        request,
                        runner.user(ReadContext.of(writing)),
                        Permissions.Context.TOPLEVEL);
        try (var _ = Charges.open(writing)) {
            return refused.isPresent()
                    ? new Outcome.Done(refused.get())
                    : checkedAgain(again.on(writing));
        }
    }

    @Override
    Answer read(CommandRunner runner, ReadContext context) {
        return runner.read(route, request, context);
    }

    @Override
    int slot() {
        return MoveRefusals.slot(route.command(), request);
    }

    @Override
    boolean isSmall() {
        return route.isSmall();
    }

    @Override
    boolean changesUsers() {
        return route.changesUsers();
    }

    @Override
    boolean mayBlock() {
        return route.mayBlock(request);
    }

    @Override
    public long bytes() {
        return request.weight();
    }

    @Override
    public Optional<Location> firstKey() {
        return route.firstKey(request);
    }

    @Override
    public boolean onlyLooks() {
        return onlyLooks;
    }

    @Override
    public CopyNeed copyNeed(Writing writing) {
        return route.command().copyNeed(request, writing);
    }

    @Override
    public boolean isBrief() {
        return route.isBrief();
    }

    // --- strong keys

    @Override
    public Placement placement(StrongKeys strong, ReadContext context, boolean wasDiverted) {
        return onlyLooks && !route.isRead()
                ? Placement.LOCAL
                : Placement.of(route.command(), request, strong, context, wasDiverted);
    }

    @Override
    public boolean meetsLife(View view) {
        return !onlyLooks && Placement.meetsLife(route.command(), request, view);
    }

    @Override
    public Forwarded forwarded() {
        runners.here().forwards(route, request);
        return new Forwarded(Forwarded.Kind.COMMAND, List.of(request), List.of());
    }

    @Override
    public void ranAtLeader(Answer answer) {
        runners.here().ranAtLeader(route, request, answer);
    }

    /// The maximum wait; empty if the request does not wait, or is invalid.
    Optional<Duration> longestWait() {
        var waiting = route.waiting();
        return waiting == null ? Optional.empty() : waiting.limit().apply(request);
    }
}
