package io.minidote.link.tcp;

import static io.minidote.link.LinkLog.LOG;

import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;

/// Chooses smaller packets for an edge whose connections open and then stall. Some tunnels drop
/// large packets without telling the sender, so TCP repeats them for ever.
///
/// The uplink's thread reports to it. Any thread may ask for the size, and report a refusal.
final class NarrowPath {

    static final String CAUSE = "the path may drop large packets";

    private static final String REMEDY =
            "lower the MTU of this device, clamp the MSS at its router, or set net.ipv4.tcp_mtu_probing=1 here and at the hubs";

    /// It fits every path of IPv6 and the usual tunnels. Headers take about 1 % more, so the edge
    /// keeps it until it stops.
    private static final int SMALL = 1_200;

    /// It fits the packets that every host of IPv4 must accept.
    private static final int SMALLEST = 536;

    /// The number of stalls in a row that lead to the smallest size.
    private static final int SUSPICIOUS_STALLS = 3;

    private int stalls;
    private volatile OptionalInt segmentBytes = OptionalInt.empty();
    private final AtomicBoolean wasRefused = new AtomicBoolean();

    /// The maximum size of TCP segments for a new connection.
    OptionalInt segmentBytes() {
        return segmentBytes;
    }

    /// A new connection has the usual segments, although the log has announced smaller ones.
    void refused(String why) {
        if (!wasRefused.getAndSet(true)) {
            LOG.warn(
                    "the size of TCP segments could not be limited ({}); if connections keep stalling, {}",
                    why,
                    REMEDY);
        }
    }

    /// A connection has opened, and has stalled soon.
    void stalled() {
        stalls++;
        if (!SegmentLimit.IS_SUPPORTED) {
            if (stalls == SUSPICIOUS_STALLS) {
                LOG.warn(
                        "{} connections in a row have opened and then stalled; {}: {}",
                        stalls,
                        CAUSE,
                        REMEDY);
            }
        } else if (segmentBytes.isEmpty() || stalls == SUSPICIOUS_STALLS) {
            segmentBytes = OptionalInt.of(stalls < SUSPICIOUS_STALLS ? SMALL : SMALLEST);
            LOG.info(
                    "a connection to a hub has stalled or ended soon after it opened; {}, so this edge now uses TCP segments of {} bytes",
                    CAUSE,
                    segmentBytes.getAsInt());
        }
    }

    /// An uplink has ended without a stall, or after a long time.
    void held() {
        stalls = 0;
        if (segmentBytes.isPresent()) {
            segmentBytes = OptionalInt.of(SMALL);
        }
    }
}
