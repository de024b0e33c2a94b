package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Recorded input and output of `redis-cli`, with one character for each byte.
record Transcript(List<String> commands, List<String> output) {

    private static final Pattern WORD =
            Pattern.compile("'[^']*'|\"((?:[^\"\\\\]++|\\\\.)*+)\"|\\S+");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(x\\p{XDigit}{2}|.)");

    static Transcript of(Released release, String name) throws IOException {
        return new Transcript(release.lines(name + ".redis"), release.lines(name + ".expected"));
    }

    /// The part before the command `ECHO mark`.
    Transcript before(String mark) {
        return new Transcript(
                commands.subList(0, commands.indexOf("ECHO " + mark)),
                output.subList(0, output.indexOf(mark)));
    }

    /// Sends the commands, and demands the recorded output.
    void check(RespConnection connection) throws IOException {
        var expected = output.iterator();
        for (var command : commands) {
            for (var line : print(connection.inBytes().call(words(command))).split("\n", -1)) {
                assertThat(line).as("%.100s", command).isEqualTo(expected.next());
            }
        }
        assertThat(expected).isExhausted();
    }

    /// Sends commands in one pipeline, and returns the replies.
    static List<Reply> send(List<String> commands, RespConnection connection) throws IOException {
        for (var command : commands) {
            connection.inBytes().send(words(command));
        }
        connection.flush();
        var replies = new ArrayList<Reply>();
        for (var i = 0; i < commands.size(); i++) {
            replies.add(connection.receive());
        }
        return replies;
    }

    private static List<String> words(String command) {
        return WORD.matcher(command)
                .results()
                .map(word ->
                        word.group(1) == null
                                ? word.group().replaceFirst("^'(.*)'$", "$1")
                                : unescape(word.group(1)))
                .toList();
    }

    private static String unescape(String quoted) {
        return ESCAPE.matcher(quoted)
                .replaceAll(escape -> Matcher.quoteReplacement(character(escape.group(1))));
    }

    private static String character(String escape) {
        return switch (escape.charAt(0)) {
            case 'x' -> Character.toString(Integer.parseInt(escape.substring(1), 16));
            case 'a' -> "\007";
            default -> ("\\" + escape).translateEscapes();
        };
    }

    private static String print(Reply reply) {
        return switch (reply) {
            case Reply.Text(var text) -> text;
            case Reply.Number(var number) -> Long.toString(number);
            case Reply.Nil() -> "";
            case Reply.Failure(var error) -> error + "\n";
            case Reply.Many(var replies) ->
                    replies.stream().map(Transcript::print).collect(Collectors.joining("\n"));
        };
    }
}
