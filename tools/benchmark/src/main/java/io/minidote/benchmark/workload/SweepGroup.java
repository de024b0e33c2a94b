package io.minidote.benchmark.workload;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SplittableRandom;

/// Steps of the sweep that work on the same kind of value. `sweep.txt` has them, and their syntax.
///
/// @param element the step that adds one element to a value
/// @param last the step that completes a value
public record SweepGroup(String name, String element, String last, List<String> rows) {

    /// The number of prepared steps of a row.
    public static final int STEPS = 64;

    /// The values that a row works on. Its steps take their keys in turns.
    public record Size(int elements, int keys) {
        public static final List<Size> ALL =
                List.of(new Size(8, 16), new Size(800, 4), new Size(20_000, 1));

        public String key(int step) {
            return "k" + elements + ":" + step % keys;
        }
    }

    public static List<SweepGroup> all() {
        try (var in = Objects.requireNonNull(SweepGroup.class.getResourceAsStream("sweep.txt"))) {
            var groups = new ArrayList<SweepGroup>();
            for (var line :
                    new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
                if (line.startsWith("=")) {
                    var parts = line.substring(1).split("\\|", -1);
                    groups.add(
                            new SweepGroup(
                                    parts[0].strip(), parts[1], parts[2], new ArrayList<>()));
                } else if (!line.isBlank() && !line.startsWith("#")) {
                    groups.getLast().rows().add(line);
                }
            }
            return groups;
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /// The command that a row measures, in lower case.
    public static String command(String row) {
        return Steps.parse(row).getFirst().getFirst().toLowerCase(Locale.ROOT);
    }

    /// Creates the values of a size.
    public List<Steps> data(Size size) {
        var elements = element.isBlank() ? 0 : size.elements() * size.keys();
        return List.of(
                Steps.of(elements, i -> fill(element, size, i, 1 + i / size.keys())),
                Steps.of(last.isBlank() ? 0 : size.keys(), i -> fill(last, size, i, 1)));
    }

    /// @param dump the server's reply to `DUMP` of a value
    public static Steps steps(String row, Size size, String dump) {
        var random = new SplittableRandom(1);
        return new Steps(
                STEPS,
                i -> {
                    var requests =
                            Steps.parse(fill(row, size, i, 1 + random.nextInt(size.elements())));
                    requests.forEach(words -> Collections.replaceAll(words, "$dump", dump));
                    return requests;
                });
    }

    private static String fill(String step, Size size, int number, int element) {
        var text =
                step.replace("$k", size.key(number))
                        .replace("$o", Size.ALL.getFirst().key(number + 1))
                        .replace("$i", Integer.toString(element))
                        .replace("$h", Integer.toString(size.elements() / 2))
                        .replace("$n", Integer.toString(size.elements()));
        return text.contains("$v") ? text.replace("$v", "abcdefgh".repeat(size.elements())) : text;
    }
}
