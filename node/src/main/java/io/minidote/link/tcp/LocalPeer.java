package io.minidote.link.tcp;

import io.minidote.base.Excerpt;
import io.minidote.link.LineOptions;
import io.minidote.link.LinkOptions;
import io.minidote.link.PeerAddress;
import io.minidote.link.Place;
import io.minidote.link.Standing;
import io.minidote.link.tls.Tls;
import java.util.Optional;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;

/// This node, as it introduces itself.
///
/// @param process random, the same from the start of the link to its end
/// @param tls how it shows that it is one of us, where peers speak TLS
record LocalPeer(
        LinkOptions options,
        LineOptions line,
        long process,
        Optional<Tls> tls,
        Supplier<Standing> standing) {

    String name() {
        return options.self().name();
    }

    /// @param local the address that the connection at hand has at this end
    Introduction over(Address local) {
        var place = options.advertise();
        if (place.isAnywhere() && local instanceof IpAddress here) {
            place = new Place(here.getIpAddress().getHostAddress(), place.port());
        }
        var now = standing.get();
        return new Introduction(
                process, now.cluster(), new PeerAddress(name(), place), now.shard());
    }

    /// Whether this introduction is our own, returned by any route.
    boolean is(Introduction introduction) {
        return introduction.process() == process && introduction.name().equals(name());
    }

    /// Why this node does not talk to the node `other`.
    ///
    /// @param certified the node that its certificate is for, if that names one
    Optional<String> objection(String other, @Nullable String certified) {
        if (certified != null && !certified.equals(other)) {
            return Optional.of(
                    "%s shows the certificate of the node '%s'; each node needs its own"
                            .formatted(other, Excerpt.of(certified)));
        }
        return !other.equals(name()) && standing.get().banned().contains(other)
                ? Optional.of(Refusals.BANNED.formatted(other))
                : Optional.empty();
    }
}
