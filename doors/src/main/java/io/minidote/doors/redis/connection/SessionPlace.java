package io.minidote.doors.redis.connection;

import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.statistics.ClientInfo;
import io.minidote.near.Election;
import io.minidote.near.NearRole;
import io.minidote.near.NearRole.Kind;
import io.minidote.replica.ReplicaAccess;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Rules for the node at which the commands of one session run. [SessionMoves] carries them out.
/// Runs on the connection's event loop.
final class SessionPlace {

    /// The time for a primary that has become read-only, or has ceased to serve, to hand over. Its
    /// guests wait meanwhile. An election that stands still for longer ends its claim anyway.
    private static final Duration HAND_OVER = Duration.ofNanos(Election.LEASE);

    private static final NearRole TAKES_SESSIONS = NearRole.of(Kind.GATHERING);

    private final Client client;
    private final SessionParts parts;
    private final boolean isHosted;

    private boolean hasSeenRefusal;
    private long sawRefusalAt;

    SessionPlace(Client client, SessionParts parts, boolean isHosted) {
        this.client = client;
        this.parts = parts;
        this.isHosted = isHosted;
    }

    /// The role of this node for the session.
    NearRole role() {
        var role = client.door().near().role(client.roundBegan());
        return isHosted && role.kind() == Kind.PRIMARY && awaitsSuccessor() ? TAKES_SESSIONS : role;
    }

    private boolean awaitsSuccessor() {
        var replica = client.door().replica();
        var refuses =
                replica.isReadOnly() || replica.serving() instanceof ReplicaAccess.Serving.NotYet;
        if (refuses && !hasSeenRefusal) {
            sawRefusalAt = System.nanoTime();
        }
        hasSeenRefusal = refuses;
        return refuses && System.nanoTime() - sawRefusalAt < HAND_OVER.toNanos();
    }

    /// Whether this node runs all commands of the session.
    boolean runsAll(NearRole role) {
        return isHosted
                ? role.kind() == Kind.PRIMARY && !wantsHome()
                : role.runsCommands() || staysAtHome();
    }

    /// Whether it runs at least those that only read.
    boolean runsReads() {
        return !isHosted && client.clientInfo().readsAtHome;
    }

    private boolean staysAtHome() {
        return client.clientInfo().staysAtHome || !isHosted && client.door().replica().isReadOnly();
    }

    /// Whether the session belongs at its home for now, whichever node is the primary.
    boolean wantsHome() {
        return staysAtHome() || client.clientInfo().readsAtHome;
    }

    /// Whether the session has passed the checks that only its home makes.
    boolean mayTravel() {
        var login = client.login();
        return isHosted
                || login.hasEntered()
                        && login.isCertain()
                        && client.door().replica().serving() instanceof ReplicaAccess.Serving.Yes;
    }

    /// A subscriber stays until the last writes of an ending primary have published their messages.
    boolean staysAtHost(NearRole role) {
        return !wantsHome()
                && (role.kind() == Kind.PRIMARY
                        || role.kind() == Kind.GATHERING
                        || role.kind() == Kind.ENDING && parts.listens());
    }

    /// Whether a session at its home moves to the primary without a command.
    boolean listensElsewhere(NearRole role) {
        return !isHosted
                && role.kind() == Kind.FOLLOWER
                && parts.listens()
                && !wantsHome()
                && mayTravel();
    }

    /// Whether a command brings the session back from its host. The host answers a question about
    /// the node itself if the move would cost the client something.
    boolean needsHome(Command command) {
        return command.has(Trait.OF_TOOLS)
                || command.has(Trait.OF_NODE)
                        && !parts.transaction().isQueueing()
                        && !(command.action() instanceof Command.Action.Talk && parts.isTied());
    }

    /// Whether the session reads at its home, and its invalidations go to another connection there.
    /// That may serve further readers, so neither can move.
    boolean sharesInvalidations() {
        return runsReads() && parts.tracking().target() > 0;
    }

    /// Whether a move would separate the two ends of `CLIENT TRACKING … REDIRECT`. Only a closed
    /// connection tells a client that its cache gets no more invalidations.
    boolean losesInvalidations(NearRole role) {
        var info = client.clientInfo();
        return parts.tracking().hasLostTarget()
                || info.getsInvalidations
                        && client.door().allConnections().stream()
                                .filter(each -> each.clientInfo().id != info.id)
                                .filter(each -> each.redirectsTo(info.id))
                                .anyMatch(each -> stays(each.clientInfo(), role));
    }

    /// Whether another session remains at this node.
    private boolean stays(ClientInfo other, NearRole role) {
        return role.runsCommands()
                || !other.isHosted
                        && (other.staysAtHome
                                || other.readsAtHome
                                || client.door().replica().isReadOnly());
    }

    /// @param writes whether the request changes data
    boolean needsPrimary(Command command, BooleanSupplier writes) {
        if (command.has(Trait.OF_NODE)
                || command.has(Trait.OF_TOOLS)
                || !command.usesData() && !command.has(Trait.OF_CLIENTS)) {
            return false;
        }
        return !client.clientInfo().readsAtHome
                || command.has(Trait.PREPARES_WRITES)
                || writes.getAsBoolean();
    }
}
