package io.minidote.benchmark.pairs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// The write commands of one type, as `pairs.txt` lists them.
///
/// @param start the step that fills the key before the partition
/// @param steps its own ones, and then those for every type
public record TypeSteps(String name, String start, List<String> steps) {

    public static List<TypeSteps> all() {
        var sections = text().split("\n= ");
        var common = steps(sections[1]);
        var types = new ArrayList<TypeSteps>();
        for (var section : List.of(sections).subList(2, sections.length)) {
            var head = section.lines().findFirst().orElseThrow().split(" \\| ", -1);
            var steps = new ArrayList<>(steps(section));
            var aside = head[2].replace("$k", "$s");
            common.forEach(
                    step -> steps.add(step.replace("$new", head[2]).replace("$aside", aside)));
            types.add(new TypeSteps(head[0], head[1], List.copyOf(steps)));
        }
        return types;
    }

    private static List<String> steps(String section) {
        return section.lines().skip(1).filter(line -> !line.isBlank()).toList();
    }

    private static String text() {
        try (var in = Objects.requireNonNull(TypeSteps.class.getResourceAsStream("pairs.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
