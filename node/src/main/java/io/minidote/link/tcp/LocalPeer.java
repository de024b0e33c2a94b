package io.minidote.link.tcp;

import io.minidote.link.LinkOptions;
import io.minidote.link.PeerAddress;
import io.minidote.link.Place;
import io.minidote.link.Standing;
import io.minidote.link.tls.Tls;
import java.util.Optional;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jgroups.stack.IpAddress;

/// This node, as it introduces itself.
///
/// @param process random, the same from the start of the link to its end
/// @param tls how it shows that it is one of us, where peers speak TLS
record LocalPeer(
        LinkOptions options, long process, Optional<Tls> tls, Supplier<Standing> standing) {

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
}
