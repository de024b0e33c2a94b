package io.minidote.cli.server;

import io.minidote.search.index.Indexer;
import io.minidote.search.service.SearchService;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.module.ModuleFinder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Gives the JVM's vector module to a node that has a vector index.
///
/// The module makes distances twice as fast, but a JVM with it can't use the cache of prepared
/// classes. Only the command line can add it, and only the settings name the data directory. So
/// such a node replaces its JVM at the start, in the same process.
final class VectorInstructions {

    private static final String MODULE = "jdk.incubator.vector";
    private static final String OPTION = "--add-modules=" + MODULE;
    private static final Path PROCESS = Path.of("/proc/self");
    private static final int F_SETFD = 2;
    private static final int FD_CLOEXEC = 1;

    private static volatile boolean hasFailed;

    private VectorInstructions() {}

    private static boolean areOn() {
        return ModuleLayer.boot().findModule(MODULE).isPresent();
    }

    private static boolean canRestart() {
        return !hasFailed
                && System.getProperty("sun.java.command", "").startsWith("io.minidote.cli.Main ")
                && Files.isReadable(PROCESS.resolve("cmdline"))
                && ModuleFinder.ofSystem().find(MODULE).isPresent();
    }

    /// For the status; empty if the node has the instructions, or needs none.
    static Optional<String> advice(SearchService search) {
        if (areOn() || !search.indexes().hasVectors()) {
            return Optional.empty();
        }
        return Optional.of(
                "vector instructions are off, so searches of vectors take about twice as long; "
                        + (canRestart()
                                ? "the next start of this node turns them on"
                                : "start this node with " + OPTION + " in MINIDOTE_JAVA_OPTS"));
    }

    /// Returns only if this JVM stays. It must precede all output and all use of the data.
    static void enableFor(Path data) {
        var folders =
                data.resolve(SearchService.FOLDER)
                        .toFile()
                        .list((_, name) -> name.endsWith(Indexer.WITH_VECTORS));
        if (folders == null || folders.length == 0 || areOn() || !canRestart()) {
            return;
        }
        try {
            restart();
        } catch (Throwable _) {
            // The node works without the module, and its status names the option.
        }
        hasFailed = true;
    }

    @SuppressWarnings("restricted") // the launcher enables native access
    private static void restart() throws Throwable {
        // This character set keeps the bytes of each argument.
        var words =
                new ArrayList<>(
                        List.of(
                                Files.readString(
                                                PROCESS.resolve("cmdline"),
                                                StandardCharsets.ISO_8859_1)
                                        .split("\0", -1)));
        if (words.contains(OPTION)) {
            return;
        }
        words.removeLast();
        words.add(1, OPTION);
        var linker = Linker.nativeLinker();
        var number = ValueLayout.JAVA_INT;
        var fcntl =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("fcntl"),
                        FunctionDescriptor.of(number, number, number, number),
                        Linker.Option.firstVariadicArg(2));
        var execv =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("execv"),
                        FunctionDescriptor.of(number, ValueLayout.ADDRESS, ValueLayout.ADDRESS));
        // An agent of the next JVM has to listen on its port again.
        try (var descriptors = Files.newDirectoryStream(PROCESS.resolve("fd"))) {
            for (var each : descriptors) {
                var descriptor = Integer.parseInt(each.getFileName().toString());
                if (descriptor > 2) {
                    var _ = (int) fcntl.invokeExact(descriptor, F_SETFD, FD_CLOEXEC);
                }
            }
        }
        try (var arena = Arena.ofConfined()) {
            var arguments = arena.allocate(ValueLayout.ADDRESS, words.size() + 1L);
            for (var i = 0; i < words.size(); i++) {
                arguments.setAtIndex(
                        ValueLayout.ADDRESS,
                        i,
                        arena.allocateFrom(words.get(i), StandardCharsets.ISO_8859_1));
            }
            var _ =
                    (int)
                            execv.invokeExact(
                                    arena.allocateFrom(
                                            PROCESS.resolve("exe").toRealPath().toString()),
                                    arguments);
        }
    }
}
