package io.minidote.node.report;

import io.minidote.link.LineStatus;
import io.minidote.link.LinkStatus;
import io.minidote.replica.Status;
import io.minidote.runtime.Readable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Collectors;

/// The line to one peer, as a section of a [StatusReport].
record LineReport(String name, LineStatus line, PeerBacklog backlog) {

    static LineReport of(Status replica, String name, LinkStatus.Peer link) {
        return new LineReport(name, link.line(), PeerBacklog.of(replica, name, link));
    }

    /// The lines to all connected peers in words; empty if there are none.
    ///
    /// @param onlySlow whether lines that keep up are left out
    static Optional<String> text(Status replica, LinkStatus link, boolean onlySlow) {
        return Optional.of(
                        link.peers().entrySet().stream()
                                .filter(peer -> peer.getValue().connected())
                                .map(peer -> of(replica, peer.getKey(), peer.getValue()))
                                .filter(report -> report.line().plainBytes() > 0)
                                .filter(report -> !onlySlow || report.backlog().isSlow())
                                .map(LineReport::text)
                                .collect(Collectors.joining("; ")))
                .filter(text -> !text.isEmpty());
    }

    private String text() {
        var words = new ArrayList<String>();
        line.roundTrip()
                .ifPresent(time -> words.add("round trip %d ms".formatted(time.toMillis())));
        var sent = "sent " + Readable.bytes(line.plainBytes());
        words.add(
                line.wireBytes() >= line.plainBytes()
                        ? sent
                        : sent + " compressed to " + Readable.bytes(line.wireBytes()));
        backlog.catchUp()
                .filter(time -> time.toSeconds() > 0)
                .ifPresent(time ->
                        words.add(
                                "%sneeds %s to catch up with %s"
                                        .formatted(
                                                backlog.isSlow() ? "SLOW: " : "",
                                                Readable.time(time),
                                                Readable.bytes(backlog.bytes()))));
        return name + ": " + String.join(", ", words);
    }

    SequencedMap<String, Object> values() {
        var values = new LinkedHashMap<String, Object>();
        line.roundTrip()
                .ifPresent(time -> values.put("round_trip_seconds", time.toMillis() / 1000.0));
        values.put("compressed", line.isCompressed());
        values.put("uncompressed_bytes", line.plainBytes());
        values.put("wire_bytes", line.wireBytes());
        values.put("kept_bytes", line.keptBytes());
        values.put("resumed_bytes", line.resumedBytes());
        values.put("backlog_bytes", backlog.bytes());
        backlog.catchUp()
                .ifPresent(time -> values.put("catch_up_seconds", time.toMillis() / 1000.0));
        return values;
    }
}
