package io.minidote.node;

import io.minidote.base.Bytes;
import io.minidote.state.StrongRule;
import io.minidote.strong.Rules;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Reads patterns of strong keys as operators write them. A misread pattern protects nothing, so
/// doubtful text is refused with an [IllegalArgumentException].
final class PatternText {
    private static final String NUMBER = "-?[0-9]+";
    private static final String FIRST = "0";

    private PatternText() {}

    /// An element of `strong.keys`. A pattern without a slash is of database 0.
    static StrongRule ofSetting(String text) {
        var rule = qualified(text).orElseGet(() -> rule(FIRST, text));
        if (text.startsWith("/")) {
            throw wrong("'%s' lacks its database: write 0/%s", text, text);
        }
        demand(rule.problem());
        demand(
                doubt(rule.pattern().text())
                        .or(() -> doubt(rule.bucket().text()))
                        .map(why ->
                                why
                                        + ". If the keys have this character, use minidote strong"
                                        + " add --literal in place of the setting"));
        return rule;
    }

    /// Checks `strong.keys` as a whole.
    static void check(List<StrongRule> rules, String source, int databases) {
        var count = Set.copyOf(rules).size();
        if (count > Rules.MOST) {
            throw wrong(
                    "strong.keys (%s) has %d patterns, but a cluster has at most %d: replace some"
                            + " by a common beginning",
                    source, count, Rules.MOST);
        }
        for (var rule : rules) {
            demand(
                    noDatabase(rule.bucket().text(), databases)
                            .map(why ->
                                    "strong.keys (%s) has %s: %s".formatted(source, rule, why)));
        }
    }

    /// The rule of `strong add` or `strong remove`. A number and a slash at the beginning of the
    /// text name the database, as in `status`.
    ///
    /// @param database a number, or the name of a bucket
    /// @param isLiteral whether the text is only the pattern, if there is a database
    static StrongRule read(
            String text, Optional<String> database, boolean isLiteral, int databases) {
        var numbered = qualified(text).filter(rule -> rule.bucket().text().matches(NUMBER));
        if (database.isEmpty()) {
            demand(
                    numbered.flatMap(rule -> noDatabase(rule.bucket().text(), databases))
                            .map(why -> why + "; for keys that begin so, write 0/" + text));
            return numbered.orElseGet(() -> rule(FIRST, text));
        }
        var bucket = database.get();
        demand(noDatabase(bucket, databases));
        var named =
                numbered.filter(rule -> noDatabase(rule.bucket().text(), databases).isEmpty())
                        .filter(_ -> bucket.matches(NUMBER));
        if (isLiteral || named.isEmpty() && !text.startsWith(bucket + "/")) {
            return rule(bucket, text);
        }
        return named.filter(rule -> rule.bucket().text().equals(bucket))
                .orElseThrow(() ->
                        wrong(
                                "'%s' seems to begin with a database, but %s is given, too: name it"
                                        + " once. If the keys begin so, add --literal",
                                text, bucket));
    }

    /// The rule that `status` would print as this text.
    static Optional<StrongRule> qualified(String text) {
        var slash = text.indexOf('/');
        return slash > 0
                ? Optional.of(rule(text.substring(0, slash), text.substring(slash + 1)))
                : Optional.empty();
    }

    /// The reason to believe that a pattern does not mean its characters literally.
    static Optional<String> doubt(String pattern) {
        if (pattern.isEmpty()) {
            return Optional.empty();
        }
        var hidden = pattern.codePoints().filter(PatternText::isInvisible).findFirst();
        String why;
        if (pattern.matches("(?s).*(\\?|\\[|\\\\\\*).*") || pattern.startsWith("^")) {
            why = "looks like a glob or regular expression, but only a * at the end is special";
        } else if (hidden.isPresent()) {
            why = "has the invisible or unreadable character U+%04X".formatted(hidden.getAsInt());
        } else if (!pattern.equals(pattern.strip()) || pattern.endsWith(" *")) {
            why = "begins or ends with a space";
        } else if ("'\"‘“".indexOf(pattern.charAt(0)) >= 0) {
            why = "begins with a quote";
        } else if (pattern.contains(",")) {
            why = "looks like a list, but is one pattern";
        } else {
            return Optional.empty();
        }
        return Optional.of("'%s' %s".formatted(pattern.replaceAll("\\p{Cntrl}", "?"), why));
    }

    /// U+FFFD replaces the bytes that a terminal or locale could not decode.
    private static boolean isInvisible(int letter) {
        return Character.isISOControl(letter)
                || Character.getType(letter) == Character.FORMAT
                || Character.isSpaceChar(letter) && letter != ' '
                || letter == 0xFFFD;
    }

    /// A name that is no number is a bucket of HTTP or Java.
    private static Optional<String> noDatabase(String name, int databases) {
        var isValid =
                name.strip().matches("-?[0-9]*")
                        ? name.matches("0|[1-9][0-9]{0,8}") && Integer.parseInt(name) < databases
                        : name.equals(name.strip());
        return isValid
                ? Optional.empty()
                : Optional.of(
                        "a database is a number from 0 to %d or the name of a bucket, not '%s'"
                                .formatted(databases - 1, name));
    }

    private static StrongRule rule(String bucket, String pattern) {
        return new StrongRule(Bytes.of(bucket), Bytes.of(pattern));
    }

    private static void demand(Optional<String> problem) {
        if (problem.isPresent()) {
            throw new IllegalArgumentException(problem.get());
        }
    }

    private static IllegalArgumentException wrong(String format, Object... values) {
        return new IllegalArgumentException(format.formatted(values));
    }
}
