package io.minidote.benchmark.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class SweepGroupTest {

    private static final Set<String> WITHOUT_DATA =
            Set.of(
                    "minidote",
                    "server",
                    "connection",
                    "transactions",
                    "pubsub",
                    "scripting",
                    "cluster",
                    "sentinel");

    /// `CommandTableTest` keeps this page equal to the command table.
    private static final Path COMMANDS = Path.of("../../docs/redis-commands.md");

    private static final Pattern NAME = Pattern.compile(" `([^ `]+)");

    @Test
    void everyDataCommandHasARow() throws IOException {
        var commands = new TreeSet<String>();
        var group = "";
        for (var line : Files.readAllLines(COMMANDS)) {
            if (line.startsWith("<!-- /commands")) {
                break;
            }
            if (line.startsWith("| `") && !WITHOUT_DATA.contains(group)) {
                NAME.matcher(line.split("\\|", -1)[1])
                        .results()
                        .forEach(name -> commands.add(name.group(1).toLowerCase(Locale.ROOT)));
            } else if (line.matches("\\| \\w.*")) {
                group = line.split(" ", -1)[1];
            }
        }

        var measured =
                SweepGroup.all().stream()
                        .flatMap(each -> each.rows().stream())
                        .map(SweepGroup::command);
        assertThat(measured).as("the rows of sweep.txt").hasSameElementsAs(commands);
    }
}
