package io.minidote.cli.init;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/// Writes texts without losing a user's edits. A checksum of each written text tells later runs
/// whether its file was edited.
final class GeneratedFiles {

    private static final String CHECKSUMS = ".checksums";

    private final Path folder;
    private final Consumer<String> report;
    private final Map<String, String> written = new TreeMap<>();

    private boolean hasUpdated;

    /// @param report gets a line for each file that is replaced, or kept although it is outdated
    GeneratedFiles(Path folder, Consumer<String> report) throws IOException {
        this.folder = folder;
        this.report = report;
        var file = folder.resolve(CHECKSUMS);
        if (Files.exists(file)) {
            Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                    .map(line -> line.split(" ", 2))
                    .filter(words -> words.length == 2)
                    .forEach(words -> written.put(words[1], words[0]));
        }
    }

    /// Writes each text to its path from the folder.
    void write(Map<String, String> texts) throws IOException {
        for (var text : texts.entrySet()) {
            write(text.getKey(), text.getValue());
        }
        replace(
                folder.resolve(CHECKSUMS),
                written.entrySet().stream()
                        .map(entry -> entry.getValue() + " " + entry.getKey() + "\n")
                        .collect(Collectors.joining()));
    }

    private void write(String path, String text) throws IOException {
        var file = folder.resolve(path);
        var wanted = checksum(text.getBytes(StandardCharsets.UTF_8));
        var earlier = written.put(path, wanted);
        var present = checksum(file);
        if (!exists(file)) {
            create(file, text);
        } else if (present.equals(wanted)) {
            return;
        } else if (present.equals(earlier)) {
            replace(file, text);
            hasUpdated = true;
            report.accept("updated " + file);
        } else if (wanted.equals(earlier)) {
            report.accept("kept %s, which was edited".formatted(file));
        } else {
            var beside = file.resolveSibling(file.getFileName() + ".new");
            for (var i = 2; exists(beside); i++) {
                beside = file.resolveSibling(file.getFileName() + ".new" + i);
            }
            create(beside, text);
            report.accept(
                    "kept %s, which was edited; take over the changes from %s"
                            .formatted(file, beside));
        }
    }

    /// The files at these paths that differ from their written texts.
    List<Path> edited(List<String> paths) throws IOException {
        var edited = new ArrayList<Path>();
        for (var path : paths) {
            var file = folder.resolve(path);
            if (exists(file) && !checksum(file).equals(written.get(path))) {
                edited.add(file);
            }
        }
        return edited;
    }

    /// Whether an earlier text was replaced.
    boolean hasUpdated() {
        return hasUpdated;
    }

    /// Also true of a link that leads nowhere.
    static boolean exists(Path file) {
        return Files.exists(file, LinkOption.NOFOLLOW_LINKS);
    }

    private static void create(Path file, String text) throws IOException {
        Files.createDirectories(file.resolveSibling(""));
        replace(file, text);
        if (file.endsWith(Templates.SERVICE)) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    /// Readers see the old or the new text. An existing file keeps its permissions.
    static void replace(Path file, String text) throws IOException {
        var target = Files.exists(file) ? file.toRealPath() : file;
        var draft = target.resolveSibling("." + target.getFileName() + ".draft");
        Files.deleteIfExists(draft);
        if (Files.exists(target)) {
            Files.copy(target, draft, StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.writeString(draft, text);
        Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
    }

    private static String checksum(Path file) throws IOException {
        return Files.isRegularFile(file) ? checksum(Files.readAllBytes(file)) : "";
    }

    private static String checksum(byte[] bytes) {
        var checksum = new CRC32C();
        checksum.update(bytes);
        return "%08x".formatted(checksum.getValue());
    }
}
