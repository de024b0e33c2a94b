package io.minidote.node.report;

import io.minidote.clock.ReplicaId;
import io.minidote.runtime.Readable;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/// An edge's link to the hubs: a section of its [StatusReport].
///
/// @param hub the uplink; empty while the edge is offline
/// @param sinceContact the time since the last message of a hub; empty if none is known
/// @param unsent the number of the edge's own updates that no hub has confirmed
public record UplinkReport(Optional<ReplicaId> hub, Optional<Duration> sinceContact, long unsent) {

    SequencedMap<String, Object> values() {
        var values = new LinkedHashMap<String, Object>();
        values.put("online", hub.isPresent());
        hub.ifPresent(id -> values.put("uplink", id.name()));
        sinceContact.ifPresent(ago -> values.put("contact_seconds_ago", ago.toMillis() / 1000.0));
        values.put("unsent_updates", unsent);
        return values;
    }

    String line() {
        return "%s; %s; %s"
                .formatted(
                        hub.map(ReplicaId::name).orElse("none, this edge is offline"),
                        sinceContact
                                .map(ago -> "last contact %s ago".formatted(Readable.time(ago)))
                                .orElse("the last contact is unknown"),
                        unsent == 0
                                ? "a hub has all updates of this edge"
                                : "%s %s reached no hub yet"
                                        .formatted(
                                                Readable.count(unsent),
                                                unsent == 1 ? "update has" : "updates have"));
    }
}
