package io.minidote.link.tcp;

import static io.minidote.link.LinkLog.LOG;

import io.minidote.link.PeerAddress;
import io.minidote.link.Place;
import io.minidote.link.Unreachable;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the addresses that keep this node and one peer apart.
///
/// No message is needed for that. A node knows its own failed attempts. And a peer connects to each
/// node that it has met, so if it stays silent, it fails at the address that this node gave it.
final class Reachability {

    /// A meeting counts for this many silences, which covers the longest pause of [PeerDiscovery].
    private static final int VALID_SILENCES = 4;

    /// A peer has a configured address and a learnt one.
    private static final int MAX_PLACES = 2;

    private final String peer;
    private final long silenceNanos;

    /// The causes of the failed attempts since the last good one.
    private final LinkedHashMap<Place, String> failures = new LinkedHashMap<>();

    /// The address that this node gave at the last meeting.
    private @Nullable PeerAddress own;

    /// By [System#nanoTime]; the meetings are those of the present outage.
    private long connectedAt = System.nanoTime();

    private long firstMetAt;
    private long lastMetAt;
    private boolean hasMet;

    private final Set<String> logged = new HashSet<>();
    private volatile List<Unreachable> findings = List.of();

    Reachability(String peer, Duration silence) {
        this.peer = peer;
        silenceNanos = silence.toNanos();
    }

    /// A hello was answered with a welcome, in either direction.
    ///
    /// @param own the address that this node has given
    synchronized void met(PeerAddress own) {
        var now = System.nanoTime();
        if (!hasMetLately(now)) {
            firstMetAt = now;
        }
        hasMet = true;
        lastMetAt = now;
        this.own = own;
    }

    private boolean hasMetLately(long now) {
        return hasMet && (now - lastMetAt) / VALID_SILENCES < silenceNanos;
    }

    synchronized Optional<PeerAddress> own() {
        return Optional.ofNullable(own);
    }

    synchronized void failed(Place place, Exception cause) {
        if (failures.put(place, why(cause)) == null && failures.size() > MAX_PLACES) {
            failures.pollFirstEntry();
        }
    }

    static String why(Exception cause) {
        return switch (cause) {
            case UnknownHostException _ -> "no host has that name";
            case NoRouteToHostException _ -> "no route to the host";
            case ConnectException _ -> "connection refused";
            case SocketTimeoutException _ -> "timeout";
            case SocketException failed when "Network is unreachable".equals(failed.getMessage()) ->
                    "the network is unreachable";
            default -> "no node answers";
        };
    }

    /// A node has answered there with a refusal, which [Refusals] shows.
    synchronized void refused(Place place) {
        failures.remove(place);
    }

    synchronized void reached() {
        failures.clear();
    }

    /// Nothing is amiss: the peer is connected, or banned.
    synchronized void reset() {
        connectedAt = System.nanoTime();
        hasMet = false;
        failures.clear();
        logged.clear();
        findings = List.of();
    }

    /// Updates the findings about an unconnected peer, and logs each once in an outage.
    ///
    /// @param isSilent whether the peer has not been heard for a whole silence
    /// @param isNeeded whether this node waits for the peer, even without a sign of it
    synchronized void examine(boolean isSilent, boolean isNeeded) {
        var now = System.nanoTime();
        var isRunning = hasMetLately(now) && lastMetAt - firstMetAt >= silenceNanos;
        var found = new ArrayList<Unreachable>();
        if (isRunning || isNeeded && now - connectedAt >= silenceNanos) {
            failures.forEach((place, why) -> found.add(outgoing(place, why, isRunning)));
        }
        if (isRunning && isSilent && own != null) {
            found.add(incoming(own));
        }
        for (var each : found) {
            if (logged.add(each.address() + " " + isRunning)) {
                (isRunning ? LOG.atWarn() : LOG.atInfo()).log(each.text());
            }
        }
        findings = List.copyOf(found);
    }

    private Unreachable outgoing(Place place, String why, boolean isRunning) {
        var text =
                isRunning
                        ? "%s is running, but this node cannot connect to it at %s (%s): check the firewall, and peer.advertise at %s"
                                .formatted(peer, place, why, peer)
                        : "this node cannot connect to %s at %s (%s)".formatted(peer, place, why);
        return new Unreachable(new PeerAddress(peer, place), isRunning, text);
    }

    private Unreachable incoming(PeerAddress self) {
        return new Unreachable(
                self,
                true,
                "%s is running, but does not connect to this node at %s: check the firewall, and peer.advertise at %s"
                        .formatted(peer, self.place(), self.name()));
    }

    List<Unreachable> findings() {
        return findings;
    }
}
