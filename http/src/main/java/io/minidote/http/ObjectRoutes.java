package io.minidote.http;

import io.minidote.base.Excerpt;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.http.Route.Right;
import io.minidote.replica.Change;
import io.minidote.state.View;
import java.util.List;
import tools.jackson.databind.JsonNode;

/// Requests that read and update objects of all types, one or several at once.
final class ObjectRoutes {

    private static final String OBJECT = "/v1/objects/{bucket}/{type}/{key}";

    private final ReplicaRequests replica;

    ObjectRoutes(ReplicaRequests replica) {
        this.replica = replica;
    }

    List<Route> routes() {
        var reading =
                Route.get(
                                OBJECT,
                                "readObject",
                                "Object",
                                Right.READ,
                                "Returns the value of an object.",
                                this::read)
                        .with(
                                ReplicaRequests.AT,
                                "string",
                                "An earlier moment: a time, such as 2026-01-31T08:30:00Z, or a clock.");
        return List.of(
                NamedElement.offeredBy(ElementChoice.offeredBy(reading)),
                Route.post(
                        OBJECT,
                        "updateObject",
                        "Operations",
                        "Object",
                        Right.WRITE,
                        "Applies one or several operations to an object, and returns its value.",
                        this::update),
                Route.delete(
                        OBJECT,
                        "resetObject",
                        "Object",
                        Right.WRITE,
                        "Resets an object: undoes every update that this node has seen.",
                        this::reset),
                Route.post(
                        "/v1/read",
                        "readObjects",
                        "Reading",
                        "Objects",
                        Right.READ,
                        "Returns the values of several objects at one moment.",
                        this::readAll),
                Route.post(
                        "/v1/update",
                        "updateObjects",
                        "Updating",
                        "Objects",
                        Right.WRITE,
                        "Updates several objects in one transaction: all of it happens, or nothing.",
                        this::updateAll));
    }

    private Reply read(Call call) {
        var key = ObjectName.of(call);
        var view =
                replica.viewOf(List.of(key), call, call.parameter(ReplicaRequests.AT).orElse(""));
        var state = view.read(key);
        var json =
                NamedElement.of(call)
                        .map(element -> element.json(key, state))
                        .orElseGet(() -> ElementChoice.of(call).json(key, state));
        return Reply.json(json).at(view);
    }

    private Reply readAll(Call call) {
        var json = call.json();
        Json.demandOnly(json, "the body", "objects", ReplicaRequests.AT);
        var keys = keys(json, "objects");
        var moment = json.path(ReplicaRequests.AT).asString("");
        return objects(replica.viewOf(keys, call, moment), keys, ElementChoice.ALL);
    }

    /// The values of several objects in one view.
    static Reply objects(View view, List<Key<?, ?, ?>> keys, ElementChoice choice) {
        var reply = Json.object();
        var objects = reply.putArray("objects");
        keys.forEach(key -> objects.add(choice.json(key, view.read(key))));
        return Reply.json(reply).at(view);
    }

    /// The objects in a member of the request's body.
    static List<Key<?, ?, ?>> keys(JsonNode json, String member) {
        return elements(json, member).stream()
                .<Key<?, ?, ?>>map(each -> ObjectName.parse(each, "one of " + member))
                .toList();
    }

    static List<JsonNode> elements(JsonNode json, String member) {
        var list = json.path(member);
        if (!list.isArray()) {
            throw Problem.malformed(
                    "the body is %s, but must be an object with a list called %s",
                    Excerpt.of(json.toString()), member);
        }
        return List.copyOf(list.values());
    }

    private Reply update(Call call) {
        return apply(call, Operations.parse(ObjectName.of(call), call.json()));
    }

    private Reply reset(Call call) {
        return apply(call, List.of(reset(ObjectName.of(call))));
    }

    private Reply apply(Call call, List<Change<?, ?, ?>> changes) {
        return new ObjectUpdate(call, replica, ObjectUpdate.Form.OBJECT, changes).run();
    }

    private static <S extends Crdt<S, O, E>, O, E> Change<S, O, E> reset(Key<S, O, E> key) {
        var reset = key.type().reset();
        if (reset.isEmpty()) {
            throw new Problem(
                    ProblemType.REFUSED, "%s only grows and has no reset", key.type().name());
        }
        return new Change<>(key, reset.get());
    }

    private Reply updateAll(Call call) {
        var json = call.json();
        Json.demandOnly(json, "the body", "updates");
        return ObjectUpdate.parse(call, replica, json).run();
    }
}
