package io.minidote.server.integrity;

import io.minidote.base.Capability;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.Bans;
import io.minidote.membership.Grants;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Duty;
import io.minidote.server.data.Issuer;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Presence;
import io.minidote.transaction.Transaction;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Expels members, and knows the names whose messages this replica ignores.
///
/// An expulsion is a ban, followed by an ordinary forgetting. A member that lacks the ban may still
/// admit a new replica of that name. So each hub forgets all replicas with expelled names.
final class Expulsions implements Duty {

    private final ReplicaId self;
    private final LifeState life;
    private final Presence peers;
    private final Contents data;
    private final Issuer issuer;

    private Bans bans = Bans.NONE;
    private SortedSet<String> expelled = new TreeSet<>();
    private SortedSet<String> refused = new TreeSet<>();

    /// The state makes a new one whenever the bucket with the bans changes.
    private @Nullable Upgrade readAt;

    Expulsions(ReplicaId self, LifeState life, Presence peers, Contents data, Issuer issuer) {
        this.self = self;
        this.life = life;
        this.peers = peers;
        this.data = data;
        this.issuer = issuer;
    }

    void configure(Bans bans) {
        this.bans = bans;
        readAt = null;
    }

    SortedSet<String> refused() {
        read();
        return refused;
    }

    private void read() {
        if (readAt != data.upgrade()) {
            readAt = data.upgrade();
            var stored = data.get(Bans.KEY);
            expelled = bans.expelled(stored);
            refused = bans.refused(stored);
        }
    }

    Response expel(Input.Expel request) {
        if (!life.may(Work.MAINTAIN)) {
            return life.loading();
        }
        var membership = data.membership();
        var replica =
                Stream.concat(membership.members().stream(), membership.retired().keySet().stream())
                        .filter(each ->
                                each.name().equals(request.name())
                                        || each.toString().equals(request.name()))
                        .findFirst();
        if (replica.isEmpty()) {
            return new Response.Refused(
                    "'%s' is no present or former member; the members are %s"
                            .formatted(request.name(), membership.members()));
        }
        var name = replica.get().name();
        return objection(name, request.force())
                .<Response>map(Response.Refused::new)
                .or(() -> issuer.issue(Bans.expulsion(name)))
                .or(() -> removeGrant(replica.get()))
                .orElse(new Response.Forgotten(replica.get()));
    }

    private Optional<Response> removeGrant(ReplicaId expelled) {
        return peers.isOrWasEdge(expelled) && Capability.SCOPED_EDGES.isIn(data.level())
                ? issuer.issue(Grants.removal(expelled.name()))
                : Optional.empty();
    }

    private Optional<String> objection(String name, boolean force) {
        if (name.equals(self.name())) {
            return Optional.of(name + " is this node: ask another member to expel it");
        }
        if (peers.isEdge()) {
            return Optional.of("this node is an edge: ask a hub to expel " + name);
        }
        if (bans.admitted().contains(name)) {
            return Optional.of(name + " is listed in peer.admitted: remove it there first");
        }
        var all = data.membership().hubs();
        var heard = peers.connectedHubs();
        return force || 2 * heard.size() > all.size()
                ? Optional.empty()
                : Optional.of(
                        "more than half of the %d %s must be heard, but only %s are; --force expels it anyway"
                                .formatted(
                                        all.size(),
                                        data.membership().hasEdges() ? "hubs" : "members",
                                        heard));
    }

    // --- forgetting the members with expelled names

    @Override
    public Work needs() {
        return Work.MAINTAIN;
    }

    @Override
    public boolean repeats() {
        return true;
    }

    @Override
    public boolean look() {
        read();
        return !expelled.isEmpty() && !peers.isEdge();
    }

    @Override
    public @Nullable Due next() {
        return data.membership().remaining().stream()
                .filter(member -> expelled.contains(member.name()) && !member.equals(self))
                .findFirst()
                .map(member -> new Due(new Transaction.Forgotten(member)))
                .orElse(null);
    }
}
