package io.minidote.doors.redis.export;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.types.Omissions;
import io.minidote.state.Location;
import io.minidote.state.StoredIndex;
import io.minidote.state.View;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reports a search index or alias as left out, with the command that creates it. A Redis without
/// the module would refuse a file that has one.
final class IndexCommand {

    private IndexCommand() {}

    static void report(View view, StoredIndex stored, Omissions omissions) {
        var words =
                Stream.concat(
                                Stream.of(stored.name()),
                                StoredIndex.words(view.read(stored.key())).stream())
                        .map(IndexCommand::quoted)
                        .collect(Collectors.joining(" "));
        omissions.add(
                new Location(stored.bucket(), stored.name()),
                (stored.isAlias() ? "the alias of FT.ALIASADD " : "the search index of FT.CREATE ")
                        + words);
    }

    /// A word as the prompt of redis-cli reads it.
    private static String quoted(Bytes word) {
        if (word.text().matches("[!-~&&[^\"'\\\\]]+")) {
            return word.text();
        }
        var text = new StringBuilder("\"");
        for (var letter : word.toArray()) {
            var isPlain = letter >= ' ' && letter <= '~' && letter != '"' && letter != '\\';
            text.append(isPlain ? Character.toString(letter) : "\\x%02x".formatted(letter));
        }
        return text.append('"').toString();
    }
}
