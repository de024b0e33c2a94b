package io.minidote.link.tcp;

import io.minidote.base.Excerpt;
import io.minidote.broadcast.Role;
import io.minidote.link.LineOptions;
import io.minidote.link.LinkOptions;
import io.minidote.link.PeerAddress;
import io.minidote.link.Place;
import io.minidote.link.Standing;
import io.minidote.link.tls.CertifiedNode;
import io.minidote.link.tls.Tls;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;

/// This node, as it introduces itself.
///
/// @param process random, the same from the start of the link to its end
/// @param tls how it shows that it is one of us, where peers speak TLS
/// @param password how it shows that without TLS
record LocalPeer(
        LinkOptions options,
        LineOptions line,
        long process,
        Optional<Tls> tls,
        Optional<PeerPassword> password,
        Supplier<Standing> standing) {

    String name() {
        return options.self().name();
    }

    Role role() {
        return options.role();
    }

    /// @param local the address that the connection at hand has at this end
    Introduction over(Address local) {
        var place = options.advertise();
        if (place.isAnywhere() && local instanceof IpAddress here) {
            place = new Place(here.getIpAddress().getHostAddress(), place.port());
        }
        var now = standing.get();
        return new Introduction(
                process, now.cluster(), new PeerAddress(name(), place), now.shard(), role());
    }

    /// Whether this introduction is our own, returned by any route.
    boolean is(Introduction introduction) {
        return introduction.process() == process && introduction.name().equals(name());
    }

    /// Why this node does not talk to the node `other`.
    ///
    /// @param role the one that it claims
    /// @param shown its certificate, under TLS
    Optional<String> objection(String other, Role role, @Nullable X509Certificate shown) {
        var certified = Optional.ofNullable(shown).flatMap(CertifiedNode::of).orElse(null);
        if (certified != null && !certified.name().equals(other)) {
            return Optional.of(
                    "%s shows the certificate of the node '%s'; each node needs its own"
                            .formatted(other, Excerpt.of(certified.name())));
        }
        if (certified != null && !certified.role().equals(role)) {
            return Optional.of(
                    "%s says that it is %s, but shows the certificate of %s"
                            .formatted(other, role, certified.role()));
        }
        return !other.equals(name()) && standing.get().banned().contains(other)
                ? Optional.of(Refusals.BANNED.formatted(other))
                : Optional.empty();
    }
}
