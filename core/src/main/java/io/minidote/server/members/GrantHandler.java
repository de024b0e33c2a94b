package io.minidote.server.members;

import io.minidote.base.Capability;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.Grants;
import io.minidote.membership.Membership;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.scope.EdgeScope;
import io.minidote.scope.FirstGrants;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Duty;
import io.minidote.server.data.Issuer;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Roles;
import io.minidote.state.ReservedBuckets;
import io.minidote.transaction.Transaction;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Changes the [Grants] at a hub, and finds the scope of an edge that asks to join.
///
/// As a duty it forgets an edge that two hubs have admitted with different scopes. Its successor
/// joins with the grant on which they agree by then.
final class GrantHandler implements Duty {

    private static final String NO_GRANT =
            "%1$s has no grant, so no hub admits it: run minidote grant set %1$s --write '%1$s:*' at a hub";

    /// The scope of an edge that may join, or the reason why it may not.
    sealed interface Admission {
        record With(EdgeScope scope) implements Admission {}

        record Refused(String why) implements Admission {}
    }

    private final FirstGrants settings;
    private final LifeState life;
    private final Roles peers;
    private final Contents data;
    private final Issuer issuer;

    /// The latest members among which no edge had two scopes.
    private Membership checked = Membership.NONE;

    GrantHandler(Settings settings, LifeState life, Roles peers, Contents data, Issuer issuer) {
        this.settings = settings.edges().grants();
        this.life = life;
        this.peers = peers;
        this.data = data;
        this.issuer = issuer;
    }

    /// @return the reason if it was refused
    Optional<Response> change(Input.Grant request) {
        if (peers.isEdge()) {
            return Optional.of(new Response.Refused(ReservedBuckets.ONLY_AT_HUBS));
        }
        if (!life.may(Work.MAINTAIN)) {
            return Optional.of(life.loading());
        }
        if (!hasScopes()) {
            return Optional.of(new Response.Refused(notYet()));
        }
        return issuer.issue(Grants.granting(request.name(), request.scope()));
    }

    private boolean hasScopes() {
        return Capability.SCOPED_EDGES.isIn(data.level());
    }

    private String notYet() {
        var upgrade = data.upgrade();
        return upgrade.hold()
                .refusal(
                        "scopes need every member to run the newer release: waiting for "
                                + upgrade.awaited());
    }

    /// Hubs of the earlier release admit every edge, so this one does while they may return.
    Admission judge(String name) {
        var granted = Grants.of(name, data.get(Grants.key(name)), settings, data.membership());
        if (granted.isEmpty()) {
            return hasScopes() || Capability.SCOPED_EDGES.isIn(data.upgrade().requiredToJoin())
                    ? new Admission.Refused(NO_GRANT.formatted(name))
                    : new Admission.With(EdgeScope.ALL);
        }
        return granted.get().isAll() || hasScopes()
                ? new Admission.With(granted.get())
                : new Admission.Refused(notYet());
    }

    /// Stores a scope from the settings before its edge joins. Otherwise a hub without that setting
    /// would take the edge for one that is older than scopes.
    ///
    /// @return whether the edge may join
    boolean store(String name, EdgeScope scope) {
        return scope.isAll()
                || Grants.stored(data.get(Grants.key(name))).isPresent()
                || issuer.issue(Grants.granting(name, scope)).isEmpty();
    }

    @Override
    public Work needs() {
        return Work.MAINTAIN;
    }

    @Override
    public boolean look() {
        return peers.servesEdges() && checked != data.membership();
    }

    @Override
    public @Nullable Due next() {
        var membership = data.membership();
        for (ReplicaId edge : membership.edges().keySet()) {
            if (membership.remains(edge) && membership.scope(edge).equals(EdgeScope.NONE)) {
                return new Due(new Transaction.Forgotten(edge));
            }
        }
        checked = membership;
        return null;
    }
}
