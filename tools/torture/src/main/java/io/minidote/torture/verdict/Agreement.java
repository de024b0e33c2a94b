package io.minidote.torture.verdict;

import io.minidote.base.Decoded;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Checks that nodes without further writes reach the same updates and the same states.
public final class Agreement {

    /// A bucket outside the scope of the edges.
    public static final String FOREIGN = "foreign";

    private static final Duration LOOK_AGAIN = Duration.ofMillis(200);

    /// A source of a node's digests.
    ///
    /// @param node its name
    public record Witness(String node, Digests digests) {
        public interface Digests {
            /// The reply to `MINIDOTE.ADMIN digest`.
            ///
            /// @param stable the clock up to which the node must have dropped metadata, as text
            String upTo(String stable) throws IOException;
        }
    }

    /// @param clocks whether all nodes have the same updates
    /// @param states whether they have the same states; unknown if the clocks differ
    public record Result(Verdict clocks, Verdict states) {}

    /// @param buckets the name and digest of each bucket
    private record Digest(
            String node, VectorClock clock, VectorClock stable, List<String> buckets) {}

    private final List<Witness> witnesses;

    private final List<String> edges;

    /// @param witnesses the first is a hub
    /// @param edges the nodes that have only database 0
    public Agreement(List<Witness> witnesses, List<String> edges) {
        this.edges = List.copyOf(edges);
        this.witnesses = List.copyOf(witnesses);
    }

    /// Waits until all nodes agree, no longer than `patience`.
    public Result await(Duration patience) throws InterruptedException {
        var began = Instant.now();
        var until = began.plus(patience);
        var stable = VectorClock.EMPTY;
        var last = List.<String>of();
        while (true) {
            try {
                var digests = digests(stable);
                // States are comparable only if all nodes have dropped the metadata of the same
                // updates. So each must reach the highest stable clock.
                for (var digest : digests) {
                    stable = stable.join(digest.stable());
                }
                last = digests.stream().map(d -> d.node() + " has " + d.clock()).toList();
                if (same(digests.stream().map(Digest::clock).toList())
                        && same(digests.stream().map(Digest::stable).toList())) {
                    return agreed(digests, Duration.between(began, Instant.now()));
                }
            } catch (IOException unanswered) {
                last = List.of(String.valueOf(unanswered.getMessage()));
            }
            if (Instant.now().isAfter(until)) {
                return new Result(
                        new Verdict(
                                "P5 deliver",
                                "clocks still differ after " + patience.toSeconds() + " s",
                                witnesses.size(),
                                last),
                        new Verdict(
                                "P4 converge",
                                "states cannot be compared",
                                0,
                                List.of("the nodes do not have the same updates")));
            }
            Thread.sleep(LOOK_AGAIN);
        }
    }

    private Result agreed(List<Digest> digests, Duration after) {
        var findings = new ArrayList<String>();
        var first = digests.getFirst();
        for (var digest : digests) {
            var isEdge = edges.contains(digest.node());
            var expected =
                    comparable(first, isEdge).stream()
                            .filter(line -> !isEdge || !line.startsWith("bucket " + FOREIGN + " "));
            if (!comparable(digest, isEdge).equals(expected.toList())) {
                findings.add(
                        "%s holds %s and %s holds %s, at the same clock"
                                .formatted(
                                        first.node(),
                                        first.buckets(),
                                        digest.node(),
                                        digest.buckets()));
            }
        }
        return new Result(
                new Verdict(
                        "P5 deliver",
                        "all nodes have equal clocks, %.1f s after all faults were repaired"
                                .formatted(after.toMillis() / 1_000.0),
                        digests.size(),
                        List.of()),
                new Verdict(
                        "P4 converge",
                        edges.isEmpty()
                                ? "all nodes have equal digests of each bucket"
                                : "all nodes have equal digests of each bucket in their scope, and edges no other",
                        (long) first.buckets().size() * digests.size(),
                        findings));
    }

    /// An edge has only parts of the reserved buckets.
    private static List<String> comparable(Digest digest, boolean withEdge) {
        return digest.buckets().stream()
                .filter(line -> !withEdge || !line.startsWith("bucket minidote:"))
                .toList();
    }

    private List<Digest> digests(VectorClock stable) throws IOException {
        var all = new ArrayList<Digest>();
        for (var witness : witnesses) {
            var lines = witness.digests().upTo(ClockText.print(stable)).lines().toList();
            all.add(
                    new Digest(
                            witness.node(),
                            clock(word(lines, "clock ")),
                            clock(word(lines, "stable ")),
                            lines.stream().filter(line -> line.startsWith("bucket ")).toList()));
        }
        return all;
    }

    private static String word(List<String> lines, String name) throws IOException {
        return lines.stream()
                .filter(line -> line.startsWith(name))
                .findFirst()
                .map(line -> line.substring(name.length()))
                .orElseThrow(() -> new IOException("a digest has no line '" + name + "'"));
    }

    private static VectorClock clock(String text) throws IOException {
        return switch (ClockText.parse(text)) {
            case Decoded.Value<VectorClock>(var clock) -> clock;
            case Decoded.Malformed<VectorClock> malformed ->
                    throw new IOException("a node says that its clock is " + malformed);
        };
    }

    private static boolean same(List<VectorClock> clocks) {
        return clocks.stream().distinct().count() == 1;
    }
}
