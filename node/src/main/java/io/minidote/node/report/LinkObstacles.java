package io.minidote.node.report;

import io.minidote.link.LinkStatus;
import io.minidote.link.Unreachable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// The addresses that keep a node from its peers, for `LOADING` replies and the status.
public final class LinkObstacles {
    /// The beginning of the progress of a replica that has heard no peer.
    private static final String NO_PEER = "waiting for a node at ";

    private LinkObstacles() {}

    /// The progress of a node that does not serve yet, with the refusals and failures of its link.
    public static String explain(String progress, LinkStatus link) {
        var parts = new ArrayList<String>();
        // The replica knows nothing of a node that has answered the link only.
        var hasAnswered = link.unreachable().stream().anyMatch(Unreachable::isRunning);
        parts.add(
                hasAnswered && progress.startsWith(NO_PEER)
                        ? "waiting for a connection in both directions"
                        : progress);
        link.refusals()
                .forEach((place, why) -> parts.add("not welcome at %s: %s".formatted(place, why)));
        text(link).ifPresent(parts::add);
        return String.join("; ", parts);
    }

    static Optional<String> text(LinkStatus link) {
        return link.unreachable().stream()
                .map(Unreachable::text)
                .reduce((first, next) -> first + "; " + next);
    }

    static List<SequencedMap<String, Object>> values(LinkStatus link) {
        return link.unreachable().stream().map(LinkObstacles::values).toList();
    }

    private static SequencedMap<String, Object> values(Unreachable unreachable) {
        var values = new LinkedHashMap<String, Object>();
        values.put("node", unreachable.address().name());
        values.put("at", unreachable.address().place().toString());
        values.put("running", unreachable.isRunning());
        values.put("why", unreachable.text());
        return values;
    }
}
