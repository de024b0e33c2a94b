package io.minidote.json;

import io.minidote.base.Bytes;

/// The children in a part of compact text.
public final class TextCursor implements JsonValue.Cursor {

    private final Bytes text;
    private final int limit;
    private final boolean areMembers;

    /// The beginning of the current child, that of its value, and their end.
    private int start;

    private int valueStart;
    private int end;

    public TextCursor(Bytes text, int from, int to, boolean areMembers) {
        this.text = text;
        this.areMembers = areMembers;
        limit = to;
        end = from - 1;
    }

    @Override
    public boolean next() {
        if (end + 1 >= limit) {
            return false;
        }
        start = end + 1;
        valueStart = areMembers ? Texts.endOfString(text, start) + 1 : start;
        end = Texts.end(text, valueStart);
        return true;
    }

    public int start() {
        return start;
    }

    public int end() {
        return end;
    }

    /// The name with its escapes; empty for an element.
    public Bytes escapedName() {
        return areMembers ? text.slice(start + 1, valueStart - 2) : Bytes.EMPTY;
    }

    @Override
    public Bytes name() {
        return JsonStrings.unescape(text, start + 1, valueStart - 2);
    }

    @Override
    public TextValue value() {
        return new TextValue(text, valueStart, end);
    }
}
