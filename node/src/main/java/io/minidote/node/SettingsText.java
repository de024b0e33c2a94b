package io.minidote.node;

import io.minidote.base.SavedText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/// The text of a settings file as editors save it: with or without a byte-order mark, in UTF-8 or
/// UTF-16, with any line ends. And the characters in it that only look like what TOML wants.
final class SettingsText {

    private static final String QUOTES = "\u201C\u201D\u201E\u201F\u00AB\u00BB\u2033";
    private static final String APOSTROPHES = "\u2018\u2019\u201A\u201B\u2032\u00B4`";
    private static final String INVISIBLE = "\u200B\u200C\u200D\u2060\uFEFF\u00AD";

    private SettingsText() {}

    static String read(Path path) throws IOException {
        var bytes = Files.readAllBytes(path);
        var charset = SavedText.charset(bytes);
        var in = ByteBuffer.wrap(bytes);
        var text = CharBuffer.allocate(bytes.length + 1);
        if (charset.newDecoder().decode(in, text, true).isError()) {
            var before = text.flip().toString();
            throw new WrongConfiguration(
                    "%s:%d has a byte that is no %s (0x%02X): save the file as UTF-8"
                            .formatted(
                                    path,
                                    before.lines().count() + (before.endsWith("\n") ? 1 : 0),
                                    charset,
                                    in.get()));
        }
        var all = text.flip().toString();
        return (all.startsWith("\uFEFF") ? all.substring(1) : all)
                .replace("\r\n", "\n")
                .replace('\r', '\n');
    }

    /// What is wrong with a line of TOML, where it is a character that looks like another one.
    static Optional<String> lookalike(String line) {
        var quote = 0;
        for (var at = 0; at < line.length(); at++) {
            var letter = line.charAt(at);
            if (quote != 0) {
                at += letter == '\\' && quote == '"' ? 1 : 0;
                quote = letter == quote ? 0 : quote;
            } else if (letter == '#') {
                return Optional.empty();
            } else if (letter == '"' || letter == '\'') {
                quote = letter;
            } else if (meant(letter).isPresent()) {
                return Optional.of(
                        "column %d has %s; type %s instead"
                                .formatted(at + 1, name(letter), meant(letter).get()));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> meant(char letter) {
        if (QUOTES.indexOf(letter) >= 0) {
            return Optional.of("\"");
        }
        if (APOSTROPHES.indexOf(letter) >= 0) {
            return Optional.of("'");
        }
        if (INVISIBLE.indexOf(letter) >= 0) {
            return Optional.of("nothing");
        }
        return letter > ' ' && Character.isSpaceChar(letter)
                ? Optional.of("a space")
                : Optional.empty();
    }

    /// The first character of a value that is easily overlooked.
    static Optional<String> overlooked(String value) {
        for (var at = 0; at < value.length(); at++) {
            var letter = value.charAt(at);
            if (letter > '~' && meant(letter).isPresent()) {
                return Optional.of("character %d is %s".formatted(at + 1, name(letter)));
            }
        }
        return Optional.empty();
    }

    private static String name(char letter) {
        return "a %s (U+%04X)"
                .formatted(
                        String.valueOf(Character.getName(letter)).toLowerCase(Locale.ROOT),
                        (int) letter);
    }
}
