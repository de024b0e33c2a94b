package io.minidote.migration.importing;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.ParseResult;

/// The command that continues or ends a move, with the addresses and logins of the typed one. It
/// shows no password.
record Remedy(SourceServer server, ParseResult typed) {

    /// The options that say where the databases are, and how to log in.
    private static final String ACCESS = "--(at|config|user|password-file|tls.*|source-.*)";

    /// @param action `--switch` or `--abandon`
    String command(String action) {
        var words = new ArrayList<>(List.of("minidote", "import", action, address()));
        var isRepeated = typed.hasMatchedOption(action);
        for (var option : typed.matchedOptionsSet()) {
            var name = option.longestName();
            if (name.matches(ACCESS) || isRepeated && !name.equals(action)) {
                words.add(name);
                if (option.arity().max() > 0) {
                    words.addAll(option.originalStringValues());
                }
            }
        }
        return words.stream().map(Remedy::quoted).collect(Collectors.joining(" "));
    }

    private String address() {
        var login = URLEncoder.encode(server.user(), StandardCharsets.UTF_8).replace("+", "%20");
        if (!typed.hasMatchedOption("--source-password-file")
                && !(login + server.password()).isEmpty()) {
            login += ":PASSWORD";
        }
        return "%s://%s%s:%d"
                .formatted(
                        server.tls().isPresent() ? "rediss" : "redis",
                        login.isEmpty() ? "" : login + "@",
                        server.host(),
                        server.port());
    }

    private static String quoted(String word) {
        return word.matches("[\\w.,/:@%-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
