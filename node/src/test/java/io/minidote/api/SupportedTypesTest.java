package io.minidote.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.node.Node;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// docs/java.md lists the types that programs may use beside `io.minidote.api`.
@Tag("slow")
class SupportedTypesTest {

    private static final Path PAGE = Path.of("../docs/java.md");
    private static final Path API = Path.of("src/main/java/io/minidote/api");
    private static final Path CRDT = Path.of("../crdt/src/main/java/module-info.java");
    private static final Path CORE = Path.of("../core/src/main/java/module-info.java");

    private static final Pattern ROW =
            Pattern.compile("(?m)^\\| `(io\\.minidote\\.[a-z.]+)` \\|(.*)\\|$");
    private static final Pattern NAME = Pattern.compile("`(\\w+)`");
    private static final Pattern TYPE =
            Pattern.compile("(io\\.minidote\\.(?!api\\.)[a-z.]+\\.[A-Z]\\w*)");
    private static final Pattern EXPORTED = Pattern.compile("exports ([a-z.]+);");

    @Test
    void signaturesNameOnlySupportedTypes() throws Exception {
        var named = new TreeSet<String>();
        try (var files = Files.list(API)) {
            for (var file : files.filter(each -> !each.endsWith("package-info.java")).toList()) {
                var name = file.getFileName().toString().replace(".java", "");
                named.addAll(named(Class.forName("io.minidote.api." + name)));
            }
        }
        assertThat(named).contains("io.minidote.limit.Allowance").isSubsetOf(supported());
    }

    @Test
    void internalTypesInSignaturesAreFound() throws Exception {
        assertThat(named(Node.class)).contains("io.minidote.state.View");
        assertThat(supported()).doesNotContain("io.minidote.state.View");
    }

    @Test
    void coreExportsOnlyTheirPackagesToEveryProgram() throws Exception {
        var packages =
                find(ROW, Files.readString(PAGE))
                        .filter(name -> !name.equals(Node.class.getPackageName()));
        assertThat(find(EXPORTED, Files.readString(CRDT) + Files.readString(CORE)))
                .containsExactlyInAnyOrderElementsOf(packages.toList());
    }

    private static Set<String> supported() throws Exception {
        var supported = new TreeSet<String>();
        for (var row : ROW.matcher(Files.readString(PAGE)).results().toList()) {
            for (var name : find(NAME, row.group(2)).toList()) {
                supported.add(Class.forName(row.group(1) + "." + name).getName());
            }
        }
        return supported;
    }

    /// The types of other packages in the declarations that a program sees of a class.
    private static Set<String> named(Class<?> type) {
        var named = new TreeSet<String>();
        if (Modifier.isPublic(type.getModifiers())) {
            Stream.of(
                            Stream.of(type.getGenericSuperclass()).map(String::valueOf),
                            Stream.of(type.getGenericInterfaces()).map(Type::getTypeName),
                            visible(type.getDeclaredConstructors())
                                    .map(Executable::toGenericString),
                            visible(type.getDeclaredMethods()).map(Executable::toGenericString),
                            visible(type.getDeclaredFields()).map(Field::toGenericString))
                    .flatMap(declarations -> declarations)
                    .flatMap(declaration -> find(TYPE, declaration))
                    .forEach(named::add);
            Stream.of(type.getDeclaredClasses()).forEach(nested -> named.addAll(named(nested)));
        }
        return named;
    }

    private static <M extends Member> Stream<M> visible(M[] members) {
        return Stream.of(members)
                .filter(member ->
                        (member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0);
    }

    private static Stream<String> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(found -> found.group(1));
    }
}
