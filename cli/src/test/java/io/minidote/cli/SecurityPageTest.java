package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `docs/contributing/testing.md` names a test for each attacker.
@Tag("slow")
class SecurityPageTest {

    private static final Pattern ROW =
            Pattern.compile("^\\| .* \\| .* \\| `(\\w+)(?:\\.(\\w+))?` \\|$", Pattern.MULTILINE);

    private static final Path ROOT = Path.of("..");

    @Test
    void eachAttackerHasATest() throws IOException {
        var page = Files.readString(ROOT.resolve("docs/contributing/testing.md"));
        var start = page.indexOf("## Attacks and their tests");
        var row = ROW.matcher(page.substring(start, page.indexOf("\n## ", start)));
        var rows = 0;
        for (; row.find(); rows++) {
            var name = row.group(1) + ".java";
            var method = row.group(2) == null ? "@Test" : "void " + row.group(2) + "(";
            assertThat(tests(name)).as(name).anyMatch(text -> text.contains(method));
        }
        assertThat(rows).isGreaterThan(8);
    }

    /// The texts of all test classes of a name; two modules may have one each.
    private static List<String> tests(String name) throws IOException {
        var texts = new ArrayList<String>();
        try (var modules = Files.walk(ROOT, 2)) {
            for (var module : modules.map(each -> each.resolve("src/test/java")).toList()) {
                if (Files.isDirectory(module)) {
                    try (var files = Files.walk(module)) {
                        for (var file : files.filter(each -> each.endsWith(name)).toList()) {
                            texts.add(Files.readString(file));
                        }
                    }
                }
            }
        }
        return texts;
    }
}
