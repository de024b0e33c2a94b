package io.minidote.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Frame;
import io.minidote.clock.VectorClock;
import io.minidote.codec.SavedCodec;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.ResettableCounter;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.RequestId;
import io.minidote.replica.Response;
import io.minidote.scope.EdgeScope;
import io.minidote.server.Cluster.Machine;
import io.minidote.server.Cluster.Message;
import io.minidote.state.ReservedBuckets;
import io.minidote.transaction.Announcement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// The hubs a and b, which grant scopes to edges.
abstract class ScopeScenario extends TransferScenario {

    /// Stands in each foreign name and value.
    static final String MARKER = "SECRET";

    static final String SHOP = "write b/shop:* read b/product:* channel shop:* user till";

    final Cluster cluster = new Cluster("a", "b");
    final EdgeLinks links = new EdgeLinks(cluster);
    final Machine a = cluster.machine("a");
    final Machine b = cluster.machine("b");
    final List<Message> messages = new ArrayList<>();
    private int asked;

    ScopeScenario() {
        var routes = cluster.fate;
        cluster.fate =
                message -> {
                    var arriving = routes.apply(message);
                    messages.addAll(arriving);
                    return arriving;
                };
    }

    void grant(String name, String scope) {
        var granted = EdgeScope.parse(List.of(scope.split(" ")));
        a.ask(id -> new Input.Grant(id, name, granted));
        pass(300);
    }

    Machine edge(String name, String site, String hub, String scope) {
        grant(name, scope);
        var edge = links.add(name, site, hub);
        assertThat(edge.replica.serves()).isTrue();
        return edge;
    }

    Machine shop() {
        return edge("x", "", "a", SHOP);
    }

    void pass(long millis) {
        links.pass(millis);
    }

    Response ask(Machine at, long millis, Function<CallId, Input> request) {
        var name = "scoped " + asked++;
        at.step(request.apply(new Cluster.Asked(name)));
        cluster.deliverAll();
        pass(millis);
        return at.answer(name);
    }

    static Key<ResettableCounter, ResettableCounter.Operation, ResettableCounter.Effect> counter(
            String name) {
        return new Key<>(BUCKET, Bytes.of(name), ResettableCounter.TYPE);
    }

    static Change<?, ?, ?> count(String name, long n) {
        return new Change<>(counter(name), new ResettableCounter.Operation.Increment(n));
    }

    static Change<?, ?, ?> assign(Bytes bucket, String name, String value) {
        return new Change<>(
                new Key<>(bucket, Bytes.of(name), LastWriterWinsRegister.TYPE),
                new LastWriterWinsRegister.Operation.Assign(Bytes.of(value)));
    }

    static void publish(Machine at, String channel, String text) {
        at.update(
                VectorClock.EMPTY,
                writing -> {
                    writing.announce(new Announcement(Bytes.of(channel), Bytes.of(text)));
                    return new Intent.Outcome.Done(Bytes.EMPTY);
                });
    }

    void writeForeign(Machine hub) {
        hub.update(count(MARKER, 1), count("product:tea", 1), assign(BUCKET, "other", MARKER));
        hub.update(assign(Bytes.of(MARKER), "shop:1", "in another bucket"));
        hub.update(assign(ReservedBuckets.USERS, "default", MARKER));
        hub.update(assign(ReservedBuckets.USERS, "signing keys", MARKER));
        hub.update(assign(ReservedBuckets.LIBRARIES, "library", MARKER));
        publish(hub, "news", MARKER);
        var request = RequestId.of(MARKER + asked++);
        hub.update(
                VectorClock.EMPTY,
                Change.all(List.of(count("product:milk", 1))).once(request, _ -> Bytes.of(MARKER)));
    }

    List<Message> to(Machine edge) {
        return messages.stream().filter(it -> it.to().equals(edge.id.name())).toList();
    }

    void assertHasNoMarker(Machine edge) {
        edge.step(new Input.Capture());
        assertThat(
                        Stream.of(
                                        to(edge).stream().map(Message::bytes),
                                        edge.log.stream().map(Frame::bytes),
                                        SavedCodec.chunks(edge.saved).stream())
                                .flatMap(bytes -> bytes))
                .noneMatch(bytes -> new String(bytes.toArray(), ISO_8859_1).contains(MARKER));
        assertThat(cluster.malformed).isEmpty();
    }

    static long states(Machine edge) {
        return edge.wanted.stream().filter(Action.Adopt.class::isInstance).count();
    }
}
