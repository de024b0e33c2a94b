package io.minidote.torture.client;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The refusals of nodes: the number of each kind, and one example.
///
/// Refusals are of one kind if they differ only in clocks, names of nodes, numbers, and the
/// progress of a transfer.
public final class Refusals {

    private static final Pattern CLOCK = Pattern.compile("\\{[^}]*}");
    private static final Pattern NODE = Pattern.compile("\\b[A-Za-z0-9]+(#[0-9a-f]+)(=\\d+)?");
    private static final Pattern NUMBER = Pattern.compile("\\d+([.,]\\d+)*");

    private static final Pattern PROGRESS = Pattern.compile("N % of \\w+'s state \\([^)]*\\)");
    private static final Pattern NODES = Pattern.compile("\\[NODE(, NODE)*]");
    private static final int LONGEST_EXAMPLE = 300;

    private record Counted(long times, String example) {
        Counted plus(Counted other) {
            return new Counted(times + other.times, example);
        }
    }

    private final Map<String, Counted> kinds = new TreeMap<>();

    synchronized void add(String why) {
        kinds.merge(kind(why), new Counted(1, why), Counted::plus);
    }

    /// The message without its clocks, names and numbers.
    static String kind(String why) {
        var kind = CLOCK.matcher(why).replaceAll("{…}");
        kind = NODE.matcher(kind).replaceAll("NODE");
        kind = NUMBER.matcher(kind).replaceAll("N");
        kind = NODES.matcher(kind).replaceAll("[NODE]");
        return PROGRESS.matcher(kind).replaceAll("N % of a state");
    }

    /// One line for each kind, and one for its example if that has more details.
    public synchronized List<String> lines() {
        return kinds.entrySet().stream()
                .map(entry ->
                        "%,6d × %s%s"
                                .formatted(
                                        entry.getValue().times(),
                                        entry.getKey(),
                                        example(entry.getKey(), entry.getValue().example())))
                .toList();
    }

    private static String example(String kind, String example) {
        if (example.equals(kind)) {
            return "";
        }
        return "\n           such as: "
                + (example.length() <= LONGEST_EXAMPLE
                        ? example
                        : example.substring(0, LONGEST_EXAMPLE) + "…");
    }
}
