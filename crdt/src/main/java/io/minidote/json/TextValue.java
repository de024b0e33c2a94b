package io.minidote.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import org.jspecify.annotations.Nullable;

/// The value from `from` up to `to` in compact text.
public record TextValue(Bytes all, int from, int to) implements JsonValue {

    public TextValue(Bytes text) {
        this(text, 0, text.length());
    }

    public static TextValue at(Bytes text, int at) {
        return new TextValue(text, at, Texts.end(text, at));
    }

    @Override
    public Kind kind() {
        return switch (all.at(from)) {
            case '{' -> Kind.OBJECT;
            case '[' -> Kind.ARRAY;
            case '"' -> Kind.STRING;
            case 't', 'f' -> Kind.BOOLEAN;
            case 'n' -> Kind.NULL;
            default -> number() instanceof Long ? Kind.INTEGER : Kind.NUMBER;
        };
    }

    @Override
    public int size() {
        return Texts.isContainer(all, from) ? Texts.count(all, from + 1, to - 1) : 0;
    }

    @Override
    public @Nullable JsonValue member(Bytes name) {
        return all.at(from) == '{'
                ? Texts.member(all, from + 1, to - 1, JsonStrings.escape(name))
                : null;
    }

    @Override
    public @Nullable JsonValue element(int index) {
        if (all.at(from) != '[' || index < 0) {
            return null;
        }
        var at = Texts.child(all, from + 1, to - 1, index);
        return at < to - 1 ? at(all, at) : null;
    }

    @Override
    public TextCursor children() {
        var end = Texts.isContainer(all, from) ? to - 1 : from;
        return new TextCursor(all, from + 1, end, all.at(from) == '{');
    }

    @Override
    public boolean isTrue() {
        return all.at(from) == 't';
    }

    @Override
    public Number number() {
        return JsonNumbers.read(all, from, to);
    }

    @Override
    public Bytes string() {
        return JsonStrings.unescape(all, from + 1, to - 1);
    }

    @Override
    public long stringLength() {
        return JsonStrings.unescapedLength(all, from + 1, to - 1);
    }

    @Override
    public Bytes text() {
        return to - from == all.length() ? all : all.slice(from, to);
    }

    @Override
    public void writeTo(ByteWriter out) {
        out.writeRaw(all, from, to);
    }

    @Override
    public long exactLength() {
        return length();
    }

    @Override
    public long length() {
        return (long) to - from;
    }

    @Override
    public String toString() {
        return text().text();
    }
}
