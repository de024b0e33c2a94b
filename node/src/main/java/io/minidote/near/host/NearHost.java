package io.minidote.near.host;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.near.NearGroup;
import io.minidote.near.NearMessage;
import io.minidote.near.NearRole;
import io.minidote.near.NearStatus;
import io.minidote.near.Tunnel;
import io.minidote.state.View;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Connects a node to its group. It exists before the node has read its data, and has a
/// [NearMember] with a thread only while the node may have a group and has a Redis port.
public final class NearHost implements NearGroup {

    private record Started(HostNode node, Optional<Duration> limit) {}

    private final List<Sessions> doors = new CopyOnWriteArrayList<>();
    private final Set<String> connected = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Started started;
    private volatile @Nullable NearMember member;

    // --- for the node

    /// Must precede the start of the link and of the loop.
    ///
    /// @param limit `peer.near`; empty if the node takes part in no group
    public synchronized void start(HostNode node, Optional<Duration> limit) {
        started = new Started(node, limit);
        begin();
    }

    /// Undoes [#start] after the link has failed to start. The node may then start without a link.
    public synchronized void undoStart() {
        end();
        member = null;
        started = null;
    }

    private void begin() {
        var node = started;
        if (node != null && node.limit().isPresent() && !doors.isEmpty() && member == null) {
            var made = new NearMember(node.node(), node.limit().get(), doors, connected);
            member = made;
            made.begin();
        }
    }

    /// Ends the part of the node in its group at once.
    public synchronized void end() {
        var here = member;
        if (here != null) {
            here.end();
        }
    }

    /// Hands the lead and the clients over before a stop. Returns when no member needs this one any
    /// more, or after a time.
    public void leave(Duration limit) {
        var here = member;
        if (here != null) {
            here.leave(limit);
        }
    }

    /// Completes when a node that holds its clients has handed the lead and the sessions over, or
    /// after a time. The node may go on afterwards.
    public CompletableFuture<?> handOver(Duration limit) {
        var here = member;
        return here == null ? CompletableFuture.completedFuture(true) : here.whenUnneeded(limit);
    }

    /// Takes the sessions off the link to a peer, before that is cut for a test.
    public CompletableFuture<?> part(String peer) {
        var here = member;
        return here == null ? CompletableFuture.completedFuture(true) : here.part(peer);
    }

    public void connected(String peer) {
        connected.add(peer);
        ifMember(NearMember::wake);
    }

    public void disconnected(String peer) {
        connected.remove(peer);
        ifMember(here -> here.disconnected(peer));
    }

    /// Messages for a peer may have been lost.
    public void lost(String peer) {
        ifMember(here -> here.tunnels.over(peer).forEach(OpenTunnel::check));
    }

    /// Takes the message of a member of this cluster, on a thread of the link.
    public void received(ReplicaId from, NearMessage message) {
        var here = member;
        var node = started;
        if (here != null) {
            here.received(from, message);
        } else if (node != null && message instanceof NearMessage.Probe(var sent)) {
            var _ = node.node().send(from.name(), new NearMessage.Echo(sent, false, false, "", 0));
        }
    }

    /// Takes a view that has just been published, on the writer's thread.
    public void published(View view) {
        var here = member;
        if (here != null) {
            here.published(view);
        }
    }

    private void ifMember(Consumer<NearMember> action) {
        var here = member;
        if (here != null) {
            action.accept(here);
        }
    }

    /// See [io.minidote.near.CopyWaits#fastest].
    public Optional<String> fastestFollower() {
        var here = member;
        return here == null ? Optional.empty() : here.copies.fastest();
    }

    // --- for the doors

    @Override
    public NearStatus status() {
        var here = member;
        return here == null ? NearStatus.NONE : here.status();
    }

    @Override
    public NearRole role(long now) {
        var here = member;
        return here == null ? NearRole.ALONE : here.role(now);
    }

    @Override
    public NearRole electedRole(long now) {
        var here = member;
        return here == null ? NearRole.ALONE : here.electedRole(now);
    }

    @Override
    public boolean isPossible() {
        return member != null;
    }

    @Override
    public boolean awaitsCopies() {
        var here = member;
        return here != null && here.copies.isActive();
    }

    @Override
    public void afterCopy(VectorClock clock, Consumer<Boolean> isConfirmed) {
        var here = member;
        var self = here == null ? null : here.node.replica();
        if (here == null || self == null || clock.get(self) == 0) {
            isConfirmed.accept(true);
        } else {
            here.copies.add(new Dot(self, clock.get(self)), isConfirmed);
        }
    }

    @Override
    public void afterAllCopies(VectorClock clock, Runnable then) {
        var here = member;
        var names = members().stream().map(NearRole.Route::member).toList();
        if (here == null || names.isEmpty()) {
            then.run();
        } else {
            here.node.afterCopies(clock, names, WAIT_FOR_ALL, then);
        }
    }

    @Override
    public void catchUp(Runnable then) {
        var here = member;
        if (here == null) {
            then.run();
        } else {
            here.catchUp(then);
        }
    }

    @Override
    public List<NearRole.Route> members() {
        var here = member;
        return here == null ? List.of() : here.present();
    }

    @Override
    public <L extends Tunnel.Listener> L open(NearRole.Route route, Function<Tunnel, L> listener) {
        var here = member;
        return here == null
                ? NearGroup.super.open(route, listener)
                : here.tunnels.open(route, listener);
    }

    @Override
    public synchronized Runnable attach(Sessions sessions) {
        if (doors.isEmpty()) {
            member = null; // that of an earlier door has ended
        }
        doors.add(sessions);
        begin();
        return () -> detach(sessions);
    }

    /// The ended member stays, so the last requests of the door don't run as if there were no
    /// group.
    private void detach(Sessions sessions) {
        if (doors.equals(List.of(sessions))) {
            leave(NearMember.HAND_OVER);
            end();
        }
        doors.remove(sessions);
    }
}
