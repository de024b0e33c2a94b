package io.minidote.migration.importing;

import io.minidote.base.Bytes;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The importer's answer to the switch, which asks for a comparison. The first node keeps both.
///
/// @param request its text: the size of the sample, a slash, and a name that no other one has
/// @param beat changes while the importer works
/// @param lines the names of the first keys that differ, or the cause of a failure
record ComparisonReport(
        String request, State state, long beat, long compared, long differing, List<String> lines) {

    enum State {
        RUNNING,
        DONE,
        FAILED
    }

    static String request(long sample) {
        return sample + "/" + UUID.randomUUID();
    }

    static long sample(String request) {
        return Bytes.of(request.replaceFirst("/.*", "")).integer().orElse(Long.MAX_VALUE);
    }

    String text() {
        return Stream.concat(Stream.of(request, state, beat, compared, differing), lines.stream())
                .map(word -> URLEncoder.encode(word.toString(), StandardCharsets.UTF_8))
                .collect(Collectors.joining(" "));
    }

    /// Empty if the text answers another request, or none.
    static Optional<ComparisonReport> parse(String text, String request) {
        var words =
                Stream.of(text.split(" ", -1))
                        .map(word -> URLDecoder.decode(word, StandardCharsets.UTF_8))
                        .toList();
        return words.size() < 5 || !words.getFirst().equals(request)
                ? Optional.empty()
                : Optional.of(
                        new ComparisonReport(
                                request,
                                State.valueOf(words.get(1)),
                                Long.parseLong(words.get(2)),
                                Long.parseLong(words.get(3)),
                                Long.parseLong(words.get(4)),
                                words.subList(5, words.size())));
    }
}
