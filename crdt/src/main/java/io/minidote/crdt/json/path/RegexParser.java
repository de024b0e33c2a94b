package io.minidote.crdt.json.path;

import io.minidote.crdt.json.path.Regex.Anchor;
import io.minidote.crdt.json.path.Regex.Part;
import java.util.ArrayList;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses regular expressions in the syntax that Redis takes, which has no references to groups and
/// no lookaround. The engine of Java tests single characters against classes.
final class RegexParser {

    static final int LONGEST = 1_000;

    /// The steps that compiling a class counts for, and testing a character for each 16 of its own.
    private static final int TO_COMPILE = 100;

    private static final int TO_TEST = 4;

    private static final Pattern GROUP =
            Pattern.compile("\\?(?:P?<\\w+>|([imsUux]*)(?:-([imsUux]+))?([:)]))");
    private static final Pattern COUNT = Pattern.compile("\\{([0-9]{1,9})(,([0-9]{1,9})?)?}");
    private static final Pattern ESCAPE =
            Pattern.compile(
                    "\\\\(?:[pPx]\\{[^}]*}|[pP]\\w|x\\p{XDigit}{2}|u\\p{XDigit}{4}|[dDsSwWafnrt]|[\\p{Punct} ])");
    private static final Pattern NAMED_CLASS = Pattern.compile("\\[:(\\^?)([a-z]+):]");

    private static final Anchor START = (before, _) -> before < 0;
    private static final Anchor END = (_, after) -> after < 0;
    private static final Anchor LINE_START = (before, _) -> before < 0 || before == '\n';
    private static final Anchor LINE_END = (_, after) -> after < 0 || after == '\n';
    private static final Anchor EDGE = (before, after) -> isWord(before) != isWord(after);
    private static final Anchor NO_EDGE = (before, after) -> isWord(before) == isWord(after);

    private final String text;
    private final Budget budget;
    private int at;

    /// The letters of the flags that are set.
    private String flags = "";

    private RegexParser(String text, Budget budget) {
        this.text = text;
        this.budget = budget;
    }

    /// Empty if the expression is invalid. In Redis it then matches nothing.
    ///
    /// @throws DocumentError if it is too large
    static Optional<Regex> parse(String text, Budget budget) {
        if (text.length() > LONGEST) {
            throw new DocumentError(
                    "a regular expression has %d characters, but may have %d"
                            .formatted(text.length(), LONGEST));
        }
        budget.spend(TO_COMPILE + text.length());
        try {
            var parser = new RegexParser(text, budget);
            var whole = parser.choice(0);
            demand(parser.at == text.length());
            return Optional.of(new Regex(whole, budget));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static void demand(boolean isValid) {
        if (!isValid) {
            throw new IllegalArgumentException("invalid regular expression");
        }
    }

    private Part choice(int depth) {
        if (depth > PathParser.DEEPEST) {
            throw new DocumentError(
                    "a regular expression nests more than %d groups".formatted(PathParser.DEEPEST));
        }
        var choices = new ArrayList<Part>();
        do {
            var parts = new ArrayList<Part>();
            while (hasMore() && !sees("|") && !sees(")")) {
                parts.add(repeated(atom(depth)));
            }
            choices.add(new Regex.Series(parts));
        } while (take("|"));
        return new Regex.Choice(choices);
    }

    /// Skips spaces and comments if the flag `x` is set.
    private boolean hasMore() {
        while (has('x') && at < text.length()) {
            if (sees("#")) {
                var end = text.indexOf('\n', at);
                at = end < 0 ? text.length() : end;
            } else if (Character.isWhitespace(text.charAt(at))) {
                at++;
            } else {
                break;
            }
        }
        return at < text.length();
    }

    /// A lazy repetition matches the same texts as a greedy one.
    private Part repeated(Part atom) {
        var part = atom;
        for (var count = 0; hasMore() && "*+?{".indexOf(text.charAt(at)) >= 0; count++) {
            demand(count < 4);
            if (sees("{")) {
                var counts = demanded(COUNT);
                var least = Integer.parseInt(counts.group(1));
                var most = counts.group(3) == null ? least : Integer.parseInt(counts.group(3));
                demand(least <= most);
                part = new Regex.Repetition(part, least, ",".equals(counts.group(2)) ? -1 : most);
            } else {
                var sign = text.charAt(at++);
                part = new Regex.Repetition(part, sign == '+' ? 1 : 0, sign == '?' ? 1 : -1);
            }
            take("?");
        }
        return part;
    }

    private Part atom(int depth) {
        if (take("(")) {
            return group(depth);
        } else if (take("^")) {
            return has('m') ? LINE_START : START;
        } else if (take("$")) {
            return has('m') ? LINE_END : END;
        } else if (take("\\A")) {
            return START;
        } else if (take("\\z")) {
            return END;
        } else if (take("\\b")) {
            return EDGE;
        } else if (take("\\B")) {
            return NO_EDGE;
        } else if (take(".")) {
            var anything = has('s');
            return new Regex.Single(next -> anything || next != '\n');
        } else if (sees("[")) {
            return single(characterClass());
        } else if (sees("\\")) {
            return single(escape());
        }
        var letter = text.codePointAt(at);
        demand("*+?{".indexOf(letter) < 0);
        at += Character.charCount(letter);
        var folded = fold(letter);
        return new Regex.Single(has('i') ? next -> fold(next) == folded : next -> next == letter);
    }

    /// Flags hold until the end of the group that contains them.
    private Part group(int depth) {
        var outer = flags;
        if (sees("?")) {
            var head = demanded(GROUP);
            if (head.group(3) != null) {
                flags += head.group(1);
                for (var off : (head.group(2) == null ? "" : head.group(2)).toCharArray()) {
                    flags = flags.replace(String.valueOf(off), "");
                }
                if (head.group(3).equals(")")) {
                    return new Regex.Series(new ArrayList<>());
                }
            }
        }
        var inner = choice(depth + 1);
        demand(take(")"));
        flags = outer;
        return inner;
    }

    /// The class in the syntax of Java, which writes `[:alpha:]` as `\p{Alpha}`.
    private String characterClass() {
        var java = new StringBuilder();
        var depth = 0;
        do {
            demand(at < text.length());
            var named = NAMED_CLASS.matcher(text).region(at, text.length());
            if (depth > 0 && named.lookingAt()) {
                at = named.end();
                java.append(named.group(1).isEmpty() ? "[" : "[^")
                        .append(
                                "[\\x00-\\x7f&&\\p{Is%s}]]"
                                        .formatted(named.group(2).toUpperCase(Locale.ROOT)));
            } else if (sees("\\")) {
                java.append(escape());
            } else if (take("[")) {
                demand(++depth <= PathParser.DEEPEST);
                java.append(take("^") ? "[^" : "[").append(take("]") ? "\\]" : "");
            } else {
                depth -= sees("]") ? 1 : 0;
                java.append(text.charAt(at++));
            }
        } while (depth > 0);
        return java.toString();
    }

    /// Java wants `Is` before the name of a script or property.
    private String escape() {
        return demanded(ESCAPE).group().replaceFirst("^(.[pP]\\{)(\\w{3,}})", "$1Is$2");
    }

    private Part single(String java) {
        budget.spend(TO_COMPILE);
        var matcher =
                Pattern.compile(
                                java,
                                Pattern.UNICODE_CHARACTER_CLASS
                                        | (has('i') ? Pattern.CASE_INSENSITIVE : 0))
                        .matcher("");
        IntPredicate slow =
                next -> {
                    budget.spend(TO_TEST * (1L + java.length() / 16));
                    return matcher.reset(Character.toString(next)).matches();
                };
        var known = new byte[128]; // 1 if a character matches, -1 if not
        return new Regex.Single(next -> {
            if (next >= known.length) {
                return slow.test(next);
            }
            if (known[next] == 0) {
                known[next] = (byte) (slow.test(next) ? 1 : -1);
            }
            return known[next] > 0;
        });
    }

    private static int fold(int letter) {
        return Character.toLowerCase(Character.toUpperCase(letter));
    }

    private static boolean isWord(int letter) {
        return letter == '_' || letter > 0 && Character.isLetterOrDigit(letter);
    }

    private boolean has(char flag) {
        return flags.indexOf(flag) >= 0;
    }

    private boolean sees(String token) {
        return text.startsWith(token, at);
    }

    private boolean take(String token) {
        var found = sees(token);
        at += found ? token.length() : 0;
        return found;
    }

    private Matcher demanded(Pattern pattern) {
        var matcher = pattern.matcher(text).region(at, text.length());
        demand(matcher.lookingAt());
        at = matcher.end();
        return matcher;
    }
}
