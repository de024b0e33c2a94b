package io.minidote.sim.near;

import static io.minidote.sim.near.World.MS;

import io.minidote.near.NearRole.Kind;
import io.minidote.near.NearRole.Route;
import io.minidote.sim.near.Clients.Request;
import io.minidote.sim.near.Network.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The Redis door of a process. Each request is a session of its own, with a tunnel of its own.
final class Door {

    /// A request on its way from its home to a host.
    private static final class Relay {
        final Request request;
        final Route route;
        boolean isRecalled;

        Relay(Request request, Route route) {
            this.request = request;
            this.route = route;
        }

        String home() {
            return request.home.name;
        }

        boolean isForwarded() {
            return !route.via().equals(route.member());
        }
    }

    private final World world;
    private final HubProcess process;
    private final String self;

    /// The requests of own clients that wait for a primary, and those that run here.
    private final List<Request> waiting = new ArrayList<>();

    private final List<Request> running = new ArrayList<>();

    /// The tunnels that this door has opened, and those that it has accepted.
    private final List<Relay> tunnels = new ArrayList<>();

    /// The accepted ones whose requests have not begun.
    private final List<Relay> arrived = new ArrayList<>();

    Door(World world, HubProcess process) {
        this.world = world;
        this.process = process;
        self = process.hub.name;
    }

    void take(Request request) {
        waiting.add(request);
        proceed();
    }

    /// Follows the role of the process.
    void proceed() {
        var role = process.role();
        if (role.kind() == Kind.PRIMARY) {
            takeAll(waiting).forEach(this::runForOwnClient);
            takeAll(arrived).forEach(this::runForHome);
        } else if (role.kind() != Kind.GATHERING) {
            takeAll(arrived).forEach(this::giveBack);
        }
        if (role.kind() == Kind.FOLLOWER) {
            takeAll(waiting).forEach(request -> open(request, role.route()));
        }
        for (var relay : tunnels) {
            if (relay.home().equals(self)
                    && !relay.isRecalled
                    && role.kind() != Kind.SEEKING
                    && !role.route().equals(relay.route)) {
                relay.isRecalled = true;
                sendPiece(relay, host -> host.recalled(relay));
            }
        }
    }

    private static <T> List<T> takeAll(List<T> list) {
        var taken = List.copyOf(list);
        list.clear();
        return taken;
    }

    private void runForOwnClient(Request request) {
        running.add(request);
        process.run(
                request,
                shown -> {
                    if (running.remove(request)) {
                        request.answer(shown);
                    }
                },
                request::fail);
    }

    private void runForHome(Relay relay) {
        process.run(
                relay.request,
                shown -> finish(relay, _ -> relay.request.answer(shown)),
                () -> fail(it -> it == relay));
    }

    // --- tunnels

    private void open(Request request, Route route) {
        if (world.flaw == Flaw.LOCAL_READS && !request.writes) {
            request.answer(process.hub.disk);
            return;
        }
        var relay = new Relay(request, route);
        tunnels.add(relay);
        if (!process.reaches(route.via())) {
            closed(relay);
            return;
        }
        send(relay, host -> host.accept(relay), true);
    }

    private void accept(Relay relay) {
        if (relay.route.run() == process.run()) {
            tunnels.add(relay);
            arrived.add(relay);
            proceed();
        } else {
            sendClose(relay);
        }
    }

    private void recalled(Relay relay) {
        if (arrived.remove(relay)) {
            giveBack(relay);
        }
    }

    private void giveBack(Relay relay) {
        finish(relay, home -> home.process.later(MS, () -> home.take(relay.request)));
    }

    private void finish(Relay relay, Consumer<Door> atHome) {
        if (tunnels.remove(relay)) {
            send(
                    relay,
                    home -> {
                        if (home.tunnels.remove(relay)) {
                            atHome.accept(home);
                        }
                    },
                    false);
        }
    }

    /// The other end answers a piece of an unknown tunnel by closing it.
    private void sendPiece(Relay relay, Consumer<Door> piece) {
        send(
                relay,
                end -> {
                    if (end.tunnels.contains(relay)) {
                        piece.accept(end);
                    } else {
                        end.sendClose(relay);
                    }
                },
                true);
    }

    private void sendClose(Relay relay) {
        send(relay, end -> end.closed(relay), false);
    }

    /// @param isAnswered whether a member that can't forward it closes the tunnel
    private void send(Relay relay, Consumer<Door> message, boolean isAnswered) {
        var to = otherEnd(relay);
        if (!relay.isForwarded()) {
            sendTo(to, message);
            return;
        }
        sendTo(
                relay.route.via(),
                via -> {
                    if (via.process.reaches(to)) {
                        via.sendTo(to, message);
                    } else if (isAnswered) {
                        via.sendTo(self, end -> end.closed(relay));
                    }
                });
    }

    private void sendTo(String hub, Consumer<Door> message) {
        process.send(
                hub,
                Lane.TUNNELS,
                to -> {
                    if (to.takesPart()) {
                        message.accept(to.door);
                    }
                });
    }

    private String otherEnd(Relay relay) {
        return relay.home().equals(self) ? relay.route.member() : relay.home();
    }

    private boolean uses(Relay relay, String peer) {
        return peer.equals(relay.isForwarded() ? relay.route.via() : otherEnd(relay));
    }

    private void closed(Relay relay) {
        arrived.remove(relay);
        if (tunnels.remove(relay) && relay.home().equals(self)) {
            if (world.flaw == Flaw.RESENDS) {
                process.later(MS, () -> take(relay.request));
            } else {
                relay.request.fail();
            }
        }
    }

    private void fail(Predicate<Relay> which) {
        for (var relay : tunnels.stream().filter(which).toList()) {
            sendClose(relay);
            closed(relay);
        }
    }

    void failOver(String peer) {
        fail(relay -> uses(relay, peer));
    }

    void failAll() {
        fail(_ -> true);
    }

    void checkForwarded() {
        tunnels.stream().filter(Relay::isForwarded).forEach(relay -> sendPiece(relay, _ -> {}));
    }

    /// Closes the connections of all clients.
    void abandon() {
        takeAll(waiting).forEach(Request::fail);
        takeAll(running).forEach(Request::fail);
        failAll();
    }

    /// Whether all own sessions have returned from an earlier primary.
    boolean hasGathered() {
        return tunnels.stream().noneMatch(relay -> relay.isRecalled && relay.home().equals(self));
    }

    boolean hasTunnels() {
        return !tunnels.isEmpty();
    }

    boolean hasTunnelsOver(String peer) {
        return tunnels.stream().anyMatch(relay -> uses(relay, peer));
    }
}
