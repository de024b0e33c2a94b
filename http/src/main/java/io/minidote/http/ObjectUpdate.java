package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.base.Fingerprint;
import io.minidote.base.Weighed;
import io.minidote.budget.Price;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.doors.users.Access;
import io.minidote.doors.users.Access.KeyUse;
import io.minidote.doors.users.LoggedInUser;
import io.minidote.doors.users.UserData;
import io.minidote.node.Setting;
import io.minidote.replica.Change;
import io.minidote.replica.ChangeSize;
import io.minidote.replica.Intent;
import io.minidote.replica.NamedRequest;
import io.minidote.replica.OperationWalk;
import io.minidote.replica.RequestId;
import io.minidote.replica.Response;
import io.minidote.state.PointInTime;
import io.minidote.state.Scope;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/// The updates of one request. They are one transaction, and the reply has the new values of the
/// objects, unless the client prefers a minimal one.
///
/// With a request id, a short reply is remembered. For a longer one only the clock is remembered,
/// and a repetition reads the objects at that clock.
final class ObjectUpdate {

    /// The forms of a reply.
    enum Form {
        OBJECT,
        LIST,

        /// The value of one object alone.
        VALUE
    }

    static final String REPEATED = "Idempotent-Replayed";
    private static final int LONGEST_REMEMBERED = 1024;

    /// The writer prints no heavier objects to see whether their reply is short.
    private static final int HEAVIEST_PRINTED = 16 * LONGEST_REMEMBERED;

    private final Call call;
    private final ReplicaRequests replica;
    private final Form form;
    private final List<Change<?, ?, ?>> changes;
    private final ChangeSize size;
    private final List<Key<?, ?, ?>> keys;
    private final boolean minimal;
    private final boolean reads;
    private final Intent updates;

    /// Tells requests with the same changes apart.
    private final String name;

    /// The result of the intent: the objects directly after the updates, as far as the reply needs
    /// them.
    private record Applied(List<Crdt<?, ?, ?>> states) {}

    /// The results by the answers that a request with an id remembers. An update of strong keys
    /// runs several times, and any run may count.
    private final Map<Object, Applied> runs = Collections.synchronizedMap(new IdentityHashMap<>(1));

    /// The reason why the user lacks a right; empty if it has all rights.
    private volatile Optional<Problem> denied = Optional.empty();

    /// @throws Problem if the changes exceed a limit
    ObjectUpdate(Call call, ReplicaRequests replica, Form form, List<Change<?, ?, ?>> changes) {
        this(
                call,
                replica,
                form,
                form == Form.OBJECT ? "http object" : "http list",
                changes,
                false,
                Change.all(changes, replica.valueLimit()));
    }

    /// An update whose operations depend on the value of its object.
    ///
    /// @param sample names the object, and has the data of the request
    /// @param tests whether its success tells something about the value
    static ObjectUpdate ofValue(
            Call call,
            ReplicaRequests replica,
            String name,
            Change<?, ?, ?> sample,
            boolean tests,
            Intent updates) {
        return new ObjectUpdate(
                call, replica, Form.VALUE, "http " + name, List.of(sample), tests, updates);
    }

    private ObjectUpdate(
            Call call,
            ReplicaRequests replica,
            Form form,
            String name,
            List<Change<?, ?, ?>> changes,
            boolean tests,
            Intent updates) {
        this.name = name;
        this.updates = updates;
        this.call = call;
        this.replica = replica;
        this.form = form;
        this.changes = List.copyOf(changes);
        minimal = call.prefersMinimal();
        reads = tests || !minimal;
        size = ChangeSize.of(changes);
        var tooLong = replica.valueLimit().refusal(size.longest());
        if (tooLong.isPresent()) {
            throw new Problem(ProblemType.TOO_LARGE, tooLong.get()).with("limit", "limit.value");
        }
        RequestMemory.takeForRequest(Price.COPY, 0, size.heap());
        keys = changes.stream().<Key<?, ?, ?>>map(Change::key).distinct().toList();
        keys.forEach(key -> Gate.demandWritable(key.bucket()));
    }

    /// The updates in the member `updates` of the request's body.
    static ObjectUpdate parse(Call call, ReplicaRequests replica, JsonNode json) {
        var changes = new ArrayList<Change<?, ?, ?>>();
        for (var each : ObjectRoutes.elements(json, "updates")) {
            var key = ObjectName.parse(each, "one of updates");
            if (!each.has("do")) {
                throw Problem.malformed("the update of %s has no member do", key);
            }
            changes.addAll(Operations.parse(key, each.path("do")));
        }
        return new ObjectUpdate(call, replica, Form.LIST, changes);
    }

    /// Makes the updates as a transaction of their own.
    Reply run() {
        return reply(replica.update(call, intent()));
    }

    private List<KeyUse> uses() {
        return Gate.uses(keys, reads, true);
    }

    /// Makes all updates or none, only once if the request has an id. Rights are checked where the
    /// updates happen, so that a right removed before them no longer counts.
    Intent intent() {
        var access = Access.of(Gate.UPDATE, uses());
        Intent checked =
                writing -> {
                    denied = replica.gate().refusal(call, UserData.of(writing), access);
                    if (denied.isPresent()) {
                        return new Intent.Outcome.Refused(
                                "the user lacks the right to this update");
                    }
                    var outcome = updates.on(writing);
                    return outcome instanceof Intent.Outcome.Done
                            ? new Intent.Outcome.Done(
                                    new Applied(minimal ? List.of() : read(writing::read)))
                            : outcome;
                };
        var intent = (changes.isEmpty() ? checked.reading() : checked).holding(size.bytes());
        return call.requestId()
                .map(id -> intent.once(named(id), result -> remember((Applied) result)))
                .orElse(intent);
    }

    private List<Crdt<?, ?, ?>> read(Function<Key<?, ?, ?>, Crdt<?, ?, ?>> objects) {
        return keys.stream().map(objects).toList();
    }

    private NamedRequest named(RequestId id) {
        var user = call.user().map(LoggedInUser::name).orElse(NamedRequest.DEFAULT_USER);
        var content = new Fingerprint().add(name);
        return NamedRequest.of(id, user, OperationWalk.addTo(content, changes), false);
    }

    private Bytes remember(Applied applied) {
        var answer = Bytes.owning(remembered(applied.states()).toArray());
        runs.put(answer, applied);
        return answer;
    }

    private Bytes remembered(List<Crdt<?, ?, ?>> after) {
        if (minimal || size.bytes() + Weighed.list(after) > HEAVIEST_PRINTED) {
            return NamedRequest.CLOCK_AS_ANSWER;
        }
        var body = print(after);
        return body.length > LONGEST_REMEMBERED || body[0] != '{'
                ? NamedRequest.CLOCK_AS_ANSWER
                : Bytes.owning(body);
    }

    Reply reply(Response response) {
        if (!(response instanceof Response.Updated updated)) {
            if (replica.gate().move().hasMoved()) {
                demand(); // names the new owner
            }
            throw denied.orElseGet(() -> Problem.of(response));
        }
        RequestMemory.noteDone("the update has happened");
        RequestMemory.keepOnly(2 * size.bytes()); // the changes, with their lists and records
        var states =
                Optional.ofNullable(
                                updated.result() instanceof Applied applied
                                        ? applied
                                        : runs.get(updated.result()))
                        .map(Applied::states);
        var isRepeated = states.isEmpty();
        if (isRepeated) {
            demand();
        }
        var reply =
                minimal
                        ? Reply.json(Json.object()).with("Preference-Applied", "return=minimal")
                        : new Reply(200, Reply.JSON, body(updated.result(), states));
        return (isRepeated ? reply.with(REPEATED, "true") : reply).at(replica.seen(call, updated));
    }

    private void demand() {
        replica.gate().demand(call, replica.access().view(), Gate.UPDATE, uses());
    }

    private byte[] body(Object result, Optional<List<Crdt<?, ?, ?>>> states) {
        if (result instanceof Bytes body && body.length() > 0 && body.at(0) == '{') {
            return body.toArray();
        }
        return print(states.orElseGet(() -> read(viewAt((Bytes) result)::read)));
    }

    /// The view at a remembered clock. It is the newest view if history no longer has that moment,
    /// or if the stored answer has no clock.
    private View viewAt(Bytes clock) {
        var newest = replica.access().view();
        if (clock.length() == 0) {
            return newest;
        }
        var then = new PointInTime.Had(Call.clock(clock.text(), "the remembered clock"));
        if (!newest.move().own(then.atLeast()).equals(then.atLeast())) {
            return newest; // the moment belongs to a database that has moved here
        }
        var scope = Scope.of(keys.stream().map(Key::key).toList());
        var response =
                ReplicaRequests.ask(answer ->
                        replica.access().earlier(then, scope, replica.deadline(call), answer));
        if (response instanceof Response.Busy busy
                && busy.limit().equals(Setting.LIMIT_EARLIER_VIEWS.key())) {
            throw Problem.of(busy);
        }
        return response instanceof Response.Covered(var view) ? view : newest;
    }

    private byte[] print(List<Crdt<?, ?, ?>> after) {
        if (form == Form.VALUE) {
            return Json.write(ValueJson.of(keys.getFirst().type(), after.getFirst()));
        }
        var objects = Json.array();
        for (var i = 0; i < keys.size(); i++) {
            objects.add(ObjectName.json(keys.get(i), after.get(i)));
        }
        return Json.write(
                form == Form.OBJECT ? objects.path(0) : Json.object().set("objects", objects));
    }
}
