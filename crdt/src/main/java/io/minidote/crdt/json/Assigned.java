package io.minidote.crdt.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.json.TextValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The value that one assignment or insert has at one path.
///
/// @param time packed; [#NO_TIME] for a part, and below the root once it is stable without a rival
/// @param position among the members of its object; 0 for the root and for an element
/// @param text a scalar, [#OBJECT] or [#ARRAY]
/// @param folded the rank of the last edit that the text contains
/// @param parts children that have only this dot. A hidden container keeps them here, in their
///   compact form, until an effect concerns one of them. Null for the value that is shown
/// @param suffix continues the text of a long string; else null
record Assigned(
        Dot dot,
        Strength strength,
        long time,
        long position,
        Bytes text,
        long folded,
        @Nullable Children parts,
        @Nullable Suffix suffix)
        implements Weighed {

    static final long NO_TIME = -1;
    static final Bytes OBJECT = Bytes.of("{}");
    static final Bytes ARRAY = Bytes.of("[]");

    /// The weakest first.
    enum Strength {
        /// Assigned only because the path had no value.
        WEAK,
        /// The empty object that a merge patch has put in place of another kind of value, or of
        /// none. See [#winner].
        PATCH,
        /// Inside a larger value, or inserted.
        PART,
        /// Assigned at this very path.
        DIRECT
    }

    Assigned(Dot dot, Strength strength, long time, long position, Bytes text, long folded) {
        this(dot, strength, time, position, text, folded, null, null);
    }

    /// The text with its suffix.
    Bytes whole() {
        return suffix == null ? text : suffix.behind(text);
    }

    /// Writes [#whole] without a copy, and with the appends among some edits of a string.
    void writeText(JsonEdits edits, ByteWriter out) {
        if (length() == text.length() && edits.isEmpty()) {
            out.writeRaw(text);
            return;
        }
        out.writeRaw(text, 0, text.length() - 1);
        if (suffix != null) {
            suffix.writeTo(out);
        }
        edits.writeAppended(out);
        out.writeByte('"');
    }

    /// Of [#whole].
    long length() {
        return text.length() + (suffix == null ? 0 : suffix.length);
    }

    long stringLength() {
        return suffix == null ? new TextValue(text).stringLength() : suffix.stringLength;
    }

    boolean isString() {
        return text.at(0) == '"';
    }

    boolean isPart() {
        return strength == Strength.PART;
    }

    boolean isPatch() {
        return strength == Strength.PATCH;
    }

    boolean isObject() {
        return text.at(0) == '{';
    }

    boolean isArray() {
        return text.at(0) == '[';
    }

    boolean isContainer() {
        return isObject() || isArray();
    }

    /// The value that a path shows: the newest direct one, else the part, else the oldest weak one.
    ///
    /// A patch adds its members to any object that wins so. It replaces any other kind of value,
    /// unless that is direct and newer.
    ///
    /// @param owner the dot whose part counts
    static @Nullable Assigned winner(List<Assigned> values, Dot owner) {
        var patch = newestPatch(values);
        Assigned best = null;
        for (var value : values) {
            var counts =
                    value.isPart()
                            ? value.dot.equals(owner) && (patch == null || value.isObject())
                            : !value.isPatch();
            if (counts && (best == null || value.beats(best))) {
                best = value;
            }
        }
        if (patch == null || best == null) {
            return patch == null ? best : patch;
        }
        return best.isObject() || best.beats(patch.asDirect()) ? best : patch;
    }

    private static @Nullable Assigned newestPatch(List<Assigned> values) {
        Assigned newest = null;
        for (var value : values) {
            if (value.isPatch() && (newest == null || value.beats(newest))) {
                newest = value;
            }
        }
        return newest;
    }

    private boolean beats(Assigned other) {
        if (strength != other.strength) {
            return strength.compareTo(other.strength) > 0;
        }
        if (time != other.time) {
            return time > other.time == (strength != Strength.WEAK);
        }
        return dot.compareTo(other.dot) > 0;
    }

    /// Of two versions of one value, whether this one is further stabilized.
    boolean supersedes(Assigned other) {
        if (folded != other.folded) {
            return folded > other.folded;
        }
        return time != other.time ? time < other.time : strength.compareTo(other.strength) > 0;
    }

    Assigned withParts(@Nullable Children children) {
        var kept = children == null || children.isEmpty() ? null : children;
        return kept == parts
                ? this
                : new Assigned(dot, strength, time, position, text, folded, kept, suffix);
    }

    Assigned withText(Bytes text, long folded) {
        return new Assigned(dot, strength, time, position, text, folded, parts, Suffix.of(text));
    }

    Assigned withSuffix(Suffix suffix, long folded) {
        return new Assigned(dot, strength, time, position, text, folded, parts, suffix);
    }

    Assigned asDirect() {
        return new Assigned(dot, Strength.DIRECT, time, position, text, folded, parts, suffix);
    }

    Assigned withoutTime() {
        return new Assigned(dot, Strength.DIRECT, NO_TIME, position, text, folded, parts, suffix);
    }

    @Override
    public long weight() {
        return Weighed.object(44)
                + (suffix == null ? 0 : suffix.weight())
                + dot.weight()
                + (isContainer() ? 0 : text.weight())
                + (parts == null ? 0 : parts.weight());
    }
}
