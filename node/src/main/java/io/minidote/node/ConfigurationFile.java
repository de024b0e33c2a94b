package io.minidote.node;

import io.minidote.base.Excerpt;
import io.minidote.base.SavedText;
import io.minidote.node.Configuration.Chosen;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.tomlj.Toml;
import org.tomlj.TomlArray;
import org.tomlj.TomlParseResult;

/// Reads a file of settings in TOML.
final class ConfigurationFile {

    private ConfigurationFile() {}

    /// The settings in the file, by key.
    ///
    /// @param option precedes the path in messages
    static Map<String, Chosen> read(Path path, String option) throws IOException {
        if (Files.isDirectory(path)) {
            throw new WrongConfiguration(
                    "%s%s is a folder, but must be a file of settings".formatted(option, path));
        }
        if (Files.notExists(path)) {
            throw new WrongConfiguration("%s%s: there is no such file".formatted(option, path));
        }
        var chosen = new TreeMap<String, Chosen>();
        var text = read(path);
        var toml = Toml.parse(text);
        if (toml.hasErrors()) {
            var first = toml.errors().getFirst();
            var line = first.position().line();
            throw new WrongConfiguration(
                    "%s:%d is not TOML: %s"
                            .formatted(path, line, Excerpt.of(String.valueOf(first.getMessage()))));
        }
        for (var key : toml.dottedKeySet()) {
            var position = toml.inputPositionOf(key);
            var source = path + ":" + (position == null ? "?" : position.line());
            var setting = Configuration.named(key, source);
            if (setting.once()) {
                throw new WrongConfiguration(
                        "%s (%s) is said at one start only: use the flag %s"
                                .formatted(key, source, setting.flag()));
            }
            chosen.put(key, new Chosen(setting.parse(text(toml, key), source), source));
        }
        return chosen;
    }

    /// Applies `paths.relative-to` to the values in force that come from the file.
    static void resolvePaths(Path file, Map<String, Chosen> inFile, Map<String, Chosen> inForce) {
        var base = inForce.get(Setting.PATHS_RELATIVE_TO.key());
        if (base != null && base.value().equals("config")) {
            inFile.forEach((key, chosen) ->
                    inForce.replace(
                            key,
                            chosen,
                            new Chosen(beside(file, chosen.value()), chosen.source())));
        }
    }

    private static Object beside(Path file, Object value) {
        return switch (value) {
            case Path path -> file.toAbsolutePath().resolveSibling(path);
            case Optional<?> optional -> optional.map(present -> beside(file, present));
            default -> value;
        };
    }

    private static String read(Path path) throws IOException {
        try {
            return SavedText.decode(Files.readAllBytes(path));
        } catch (IllegalArgumentException wrong) {
            throw new WrongConfiguration(
                    "%s cannot be read: %s".formatted(path, wrong.getMessage()));
        } catch (AccessDeniedException denied) {
            throw new WrongConfiguration(
                    "%s cannot be read by user %s"
                            .formatted(path, System.getProperty("user.name")));
        }
    }

    private static String text(TomlParseResult toml, String key) {
        var value = toml.get(key);
        if (value instanceof TomlArray array) {
            var items = new ArrayList<String>();
            array.toList().forEach(item -> items.add(String.valueOf(item)));
            return String.join(",", items);
        }
        return String.valueOf(value);
    }
}
