package io.minidote.engine;

import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.write.Writer;
import io.minidote.life.Work;
import io.minidote.membership.Bans;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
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
final class Expulsions {

    private final ReplicaContext context;
    private final Writer writer;

    private Bans bans = Bans.NONE;
    private SortedSet<String> expelled = new TreeSet<>();
    private SortedSet<String> refused = new TreeSet<>();

    /// The state makes a new one whenever the bucket with the bans changes.
    private @Nullable Upgrade readAt;

    Expulsions(ReplicaContext context, Writer writer) {
        this.context = context;
        this.writer = writer;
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
        if (readAt != context.state.upgrade()) {
            readAt = context.state.upgrade();
            var stored = context.state.get(Bans.KEY);
            expelled = bans.expelled(stored);
            refused = bans.refused(stored);
        }
    }

    Response expel(Input.Expel request) {
        if (!context.may(Work.MAINTAIN)) {
            return context.loading();
        }
        var membership = context.membership();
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
                .or(() -> writer.issue(Bans.expulsion(name)))
                .orElse(new Response.Forgotten(replica.get()));
    }

    private Optional<String> objection(String name, boolean force) {
        if (name.equals(context.self.name())) {
            return Optional.of(name + " is this node: ask another member to expel it");
        }
        if (context.peers.isEdge()) {
            return Optional.of("this node is an edge: ask a hub to expel " + name);
        }
        if (bans.admitted().contains(name)) {
            return Optional.of(name + " is listed in peer.admitted: remove it there first");
        }
        var all = context.membership().hubs();
        var heard = context.peers.heardHubs();
        return force || 2 * heard.size() > all.size()
                ? Optional.empty()
                : Optional.of(
                        "more than half of the %d %s must be heard, but only %s are; --force expels it anyway"
                                .formatted(
                                        all.size(),
                                        context.membership().hasEdges() ? "hubs" : "members",
                                        heard));
    }

    /// Begins to forget the members with expelled names.
    void step() {
        read();
        if (expelled.isEmpty() || context.peers.isEdge() || !context.may(Work.MAINTAIN)) {
            return;
        }
        for (var member : context.membership().remaining()) {
            if (expelled.contains(member.name()) && !member.equals(context.self)) {
                var _ = writer.issue(new Transaction.Forgotten(member));
            }
        }
    }
}
