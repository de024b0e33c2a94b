package io.minidote.base;

/// A foreign text for a message: in one line, and short.
///
/// Messages go into logs and answers. A text with line breaks could forge the next line.
public final class Excerpt {

    private static final int LONGEST = 200;

    private Excerpt() {}

    /// `text` with a question mark for each character that can't be printed.
    public static String of(String text) {
        var length = Math.min(text.length(), LONGEST);
        var excerpt = new StringBuilder(length + 1);
        for (var i = 0; i < length; i++) {
            var each = text.charAt(i);
            excerpt.append(prints(each) ? each : '?');
        }
        return excerpt.append(text.length() > LONGEST ? "…" : "").toString();
    }

    /// Stands for a name in a table whose limit counts entries: a short name itself, or else its
    /// hash.
    public static Bytes identity(Bytes name) {
        return name.length() <= LONGEST ? name : Bytes.of(name.hash(1) + " " + name.hash(2));
    }

    private static boolean prints(char each) {
        return switch (Character.getType(each)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE ->
                    false;
            default -> true;
        };
    }
}
