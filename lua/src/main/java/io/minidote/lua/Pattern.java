package io.minidote.lua;

/// Matches one Lua pattern against one string, by backtracking as Lua does.
///
/// Both are bytes. A byte 0 ends a pattern.
final class Pattern {

    private static final int MOST_CAPTURES = 32;
    private static final int POSITION = -2;
    private static final int UNFINISHED = -1;
    private static final int ESCAPE = '%';
    private static final int NO_MATCH = -1;

    /// Deeper searches would overflow the stack of a thread.
    private static final int DEEPEST = 15_000;

    private final LuaRun run;
    private final LuaString text;
    private final LuaString pattern;

    private final int[] starts = new int[MOST_CAPTURES];
    private final int[] lengths = new int[MOST_CAPTURES];
    private int captures;
    private int depth;

    Pattern(LuaRun run, LuaString text, LuaString pattern) {
        this.run = run;
        this.text = text;
        this.pattern = pattern;
    }

    /// @param from where the pattern begins, after an anchor
    /// @return the end of the match that begins at `start`, or -1
    int match(int start, int from) {
        captures = 0;
        depth = 0;
        return search(start, from);
    }

    int captures() {
        return captures;
    }

    /// A capture; the whole match where there is none.
    Object capture(int index, int start, int end) {
        if (index >= captures) {
            if (index != 0) {
                throw run.error("invalid capture index");
            }
            return slice(start, end);
        }
        return switch (lengths[index]) {
            case POSITION -> (double) (starts[index] + 1);
            case UNFINISHED -> throw run.error("unfinished capture");
            default -> slice(starts[index], starts[index] + lengths[index]);
        };
    }

    private LuaString slice(int from, int to) {
        run.allocate(40L + to - from);
        return text.slice(from, to);
    }

    /// All captures, or the whole match where there are none.
    Object[] allCaptures(int start, int end) {
        var all = new Object[Math.max(captures, 1)];
        for (var at = 0; at < all.length; at++) {
            all[at] = capture(at, start, end);
        }
        return all;
    }

    /// Writes what `string.gsub` puts in place of the latest match.
    void addReplacement(Object replacement, int start, int end, Buffer result) {
        var value =
                switch (replacement) {
                    case LuaTable table -> Operators.index(run, table, capture(0, start, end));
                    case LuaFunction function ->
                            Results.first(run.call(function, allCaptures(start, end)));
                    default -> {
                        addTemplate(LuaValues.text(replacement), start, end, result);
                        yield LuaString.EMPTY;
                    }
                };
        if (!LuaValues.isTrue(value)) {
            result.write(text.array(), start, end - start);
        } else if (LuaValues.isText(value)) {
            result.writeBytes(LuaValues.text(value).array());
        } else {
            throw run.error("invalid replacement value (a %s)".formatted(LuaValues.type(value)));
        }
    }

    private void addTemplate(LuaString template, int start, int end, Buffer result) {
        for (var at = 0; at < template.length(); at++) {
            var character = template.at(at);
            if (character != '%') {
                result.write(character);
                continue;
            }
            at++;
            run.build(result.size());
            var name = at < template.length() ? template.at(at) : 0;
            if (name == '0') {
                result.write(text.array(), start, end - start);
            } else if (Numbers.isDigit(name)) {
                var capture = capture(name - '1', start, end);
                result.writeBytes(LuaValues.text(capture).array());
            } else {
                result.write(name);
            }
        }
    }

    private int at(int place) {
        return place < pattern.length() ? pattern.at(place) : 0;
    }

    private int search(int start, int from) {
        if (++depth > DEEPEST) {
            throw run.error("pattern too complex");
        }
        try {
            return searchOn(start, from);
        } finally {
            depth--;
        }
    }

    private int searchOn(int start, int from) {
        var s = start;
        var p = from;
        while (true) {
            run.step();
            switch (at(p)) {
                case 0:
                    return s;
                case '(':
                    return at(p + 1) == ')' ? open(s, p + 2, POSITION) : open(s, p + 1, UNFINISHED);
                case ')':
                    return close(s, p + 1);
                case ESCAPE:
                    switch (at(p + 1)) {
                        case 'b' -> {
                            s = balanced(s, p + 2);
                            if (s == NO_MATCH) {
                                return NO_MATCH;
                            }
                            p += 4;
                            continue;
                        }
                        case 'f' -> {
                            p += 2;
                            if (at(p) != '[') {
                                throw run.error("missing '[' after '%f' in pattern");
                            }
                            var end = classEnd(p);
                            var before = s == 0 ? 0 : text.at(s - 1);
                            var after = s < text.length() ? text.at(s) : 0;
                            if (inSet(before, p, end - 1) || !inSet(after, p, end - 1)) {
                                return NO_MATCH;
                            }
                            p = end;
                            continue;
                        }
                        default -> {
                            if (Numbers.isDigit(at(p + 1))) {
                                s = again(s, at(p + 1));
                                if (s == NO_MATCH) {
                                    return NO_MATCH;
                                }
                                p += 2;
                                continue;
                            }
                        }
                    }
                    break;
                case '$':
                    if (at(p + 1) == 0) {
                        return s == text.length() ? s : NO_MATCH;
                    }
                    break;
                default:
                    break;
            }
            var end = classEnd(p);
            var matches = s < text.length() && single(text.at(s), p, end);
            switch (at(end)) {
                case '?' -> {
                    if (matches) {
                        var found = search(s + 1, end + 1);
                        if (found != NO_MATCH) {
                            return found;
                        }
                    }
                    p = end + 1;
                }
                case '*' -> {
                    return longest(s, p, end);
                }
                case '+' -> {
                    return matches ? longest(s + 1, p, end) : NO_MATCH;
                }
                case '-' -> {
                    return shortest(s, p, end);
                }
                default -> {
                    if (!matches) {
                        return NO_MATCH;
                    }
                    s++;
                    p = end;
                }
            }
        }
    }

    private int longest(int s, int p, int end) {
        var count = 0;
        while (s + count < text.length() && single(text.at(s + count), p, end)) {
            count++;
        }
        for (; count >= 0; count--) {
            var found = search(s + count, end + 1);
            if (found != NO_MATCH) {
                return found;
            }
        }
        return NO_MATCH;
    }

    private int shortest(int start, int p, int end) {
        var s = start;
        while (true) {
            var found = search(s, end + 1);
            if (found != NO_MATCH) {
                return found;
            } else if (s < text.length() && single(text.at(s), p, end)) {
                s++;
            } else {
                return NO_MATCH;
            }
        }
    }

    private int open(int s, int p, int kind) {
        if (captures >= MOST_CAPTURES) {
            throw run.error("too many captures");
        }
        starts[captures] = s;
        lengths[captures] = kind;
        captures++;
        var found = search(s, p);
        if (found == NO_MATCH) {
            captures--;
        }
        return found;
    }

    private int close(int s, int p) {
        var open = captures - 1;
        while (open >= 0 && lengths[open] != UNFINISHED) {
            open--;
        }
        if (open < 0) {
            throw run.error("invalid pattern capture");
        }
        lengths[open] = s - starts[open];
        var found = search(s, p);
        if (found == NO_MATCH) {
            lengths[open] = UNFINISHED;
        }
        return found;
    }

    /// `%1`: the same text as a capture had.
    private int again(int s, int digit) {
        var index = digit - '1';
        if (index < 0 || index >= captures || lengths[index] == UNFINISHED) {
            throw run.error("invalid capture index");
        }
        var length = lengths[index];
        if (length < 0 || text.length() - s < length) {
            return NO_MATCH;
        }
        for (var at = 0; at < length; at++) {
            if (text.at(starts[index] + at) != text.at(s + at)) {
                return NO_MATCH;
            }
        }
        return s + length;
    }

    /// `%b()`: up to the closing character that belongs to the opening one.
    private int balanced(int s, int p) {
        if (at(p) == 0 || at(p + 1) == 0) {
            throw run.error("unbalanced pattern");
        }
        if (s >= text.length() || text.at(s) != at(p)) {
            return NO_MATCH;
        }
        var open = 1;
        for (var at = s + 1; at < text.length(); at++) {
            run.step();
            if (text.at(at) == at(p + 1)) {
                if (--open == 0) {
                    return at + 1;
                }
            } else if (text.at(at) == at(p)) {
                open++;
            }
        }
        return NO_MATCH;
    }

    // --- classes of characters

    /// The place behind the single character, class or set that begins at `p`.
    private int classEnd(int p) {
        var place = p + 1;
        switch (at(p)) {
            case ESCAPE -> {
                if (at(place) == 0) {
                    throw run.error("malformed pattern (ends with '%')");
                }
                return place + 1;
            }
            case '[' -> {
                if (at(place) == '^') {
                    place++;
                }
                do {
                    if (at(place) == 0) {
                        throw run.error("malformed pattern (missing ']')");
                    }
                    if (at(place++) == ESCAPE && at(place) != 0) {
                        place++;
                    }
                } while (at(place) != ']');
                return place + 1;
            }
            default -> {
                return place;
            }
        }
    }

    private boolean single(int character, int p, int end) {
        return switch (at(p)) {
            case '.' -> true;
            case ESCAPE -> inClass(character, at(p + 1));
            case '[' -> inSet(character, p, end - 1);
            default -> at(p) == character;
        };
    }

    /// @param p the opening bracket
    /// @param end the closing one
    private boolean inSet(int character, int p, int end) {
        var place = p + 1;
        var found = true;
        if (at(place) == '^') {
            found = false;
            place++;
        }
        for (; place < end; place++) {
            if (at(place) == ESCAPE) {
                place++;
                if (inClass(character, at(place))) {
                    return found;
                }
            } else if (at(place + 1) == '-' && place + 2 < end) {
                if (at(place) <= character && character <= at(place + 2)) {
                    return found;
                }
                place += 2;
            } else if (at(place) == character) {
                return found;
            }
        }
        return !found;
    }

    /// A letter behind `%` names a class, a capital one all that is not in it. Any other character
    /// stands for itself.
    private static boolean inClass(int character, int name) {
        if (!isLetter(name)) {
            return name == character;
        }
        var isCapital = name <= 'Z';
        return switch (name | 0x20) {
            case 'a' -> isLetter(character) != isCapital;
            case 'c' -> (character < ' ' || character == 127) != isCapital;
            case 'd' -> Numbers.isDigit(character) != isCapital;
            case 'l' -> (character >= 'a' && character <= 'z') != isCapital;
            case 'p' -> isPunctuation(character) != isCapital;
            case 's' -> Numbers.isSpace(character) != isCapital;
            case 'u' -> (character >= 'A' && character <= 'Z') != isCapital;
            case 'w' -> (isLetter(character) || Numbers.isDigit(character)) != isCapital;
            case 'x' -> isHexadecimal(character) != isCapital;
            case 'z' -> (character == 0) != isCapital;
            default -> name == character;
        };
    }

    private static boolean isPunctuation(int character) {
        return character > ' '
                && character < 127
                && !isLetter(character)
                && !Numbers.isDigit(character);
    }

    static boolean isHexadecimal(int character) {
        return Numbers.isDigit(character) || (character | 0x20) >= 'a' && (character | 0x20) <= 'f';
    }

    private static boolean isLetter(int character) {
        return character >= 'a' && character <= 'z' || character >= 'A' && character <= 'Z';
    }
}
