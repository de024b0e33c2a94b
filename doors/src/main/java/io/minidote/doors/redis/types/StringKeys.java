package io.minidote.doors.redis.types;

import io.minidote.base.PatchedBytes;
import io.minidote.clock.Dot;
import io.minidote.crdt.Edit;
import io.minidote.crdt.StringValue;

/// Strings. A follower gets only the changed blocks of a long one.
public final class StringKeys
        extends RedisType<StringValue, StringValue.Operation, StringValue.Effect> {

    public static final StringKeys KIND = new StringKeys();

    static final int IN_RDB = 0;

    /// Strings are compared in blocks of this length. Those of one block are sent whole.
    private static final int BLOCK = 256;

    private StringKeys() {
        super(StringValue.TYPE, "string", "raw", '$');
    }

    @Override
    public String event(StringValue.Effect effect) {
        return switch (effect) {
            case StringValue.Effect.Assign _ -> "set";
            case StringValue.Effect.Increment _ -> "incrby";
            case StringValue.Effect.IncrementDecimal _ -> "incrbyfloat";
            case StringValue.Effect.Edited(Edit.Append _, _, _, _) -> "append";
            case StringValue.Effect.Edited(Edit.SetRange _, _, _, _) -> "setrange";
            case StringValue.Effect.Edited(Edit.SetBit _, _, _, _) -> "setbit";
            case StringValue.Effect.Edited _,
                    StringValue.Effect.Amend _,
                    StringValue.Effect.Reset _ ->
                    unnamed(type(), effect);
        };
    }

    @Override
    public void writeRdb(StringValue string, RdbOutput out) {
        out.begin(IN_RDB);
        out.string(string.value());
    }

    @Override
    public void create(StringValue string, KeyCommands out) {
        out.command("SET", string.value());
    }

    @Override
    void note(StringValue.Effect effect, Dot dot, Changes changes) {
        if (effect instanceof StringValue.Effect.Edited(var edit, _, var seen, _)) {
            // A field of 64 bits may lie in nine bytes.
            var from =
                    edit instanceof Edit.SetRange range
                            ? range.offset()
                            : edit.reaches() - Long.BYTES - 1;
            changes.edit(new Changes.Span(Math.max(0, from), edit.reaches()), !seen.isEmpty());
        } else {
            changes.addWhole();
        }
    }

    @Override
    public boolean writeDifference(
            StringValue old, StringValue string, Changes changes, KeyCommands out) {
        var length = old.length();
        if (length <= BLOCK || string.length() < length) {
            return false;
        }
        if (changes.dependOnIncrements() || !string.continues(old, changes.edits())) {
            // A concurrent edit may come before known ones, and move their bytes.
            return overwrite(out, old.bytes(), string.bytes());
        }
        for (var span : changes.all(Changes.Span.class)) {
            var to = (int) Math.min(span.to(), length);
            if (span.from() < to) {
                out.command("SETRANGE", span.from(), string.slice((int) span.from(), to));
            }
        }
        if (string.length() > length) {
            out.command("APPEND", string.slice(length, string.length()));
        }
        return true;
    }

    /// Sends the blocks that differ, and the first one: there Redis caches the count of a
    /// HyperLogLog.
    static boolean overwrite(KeyCommands out, PatchedBytes old, PatchedBytes now) {
        if (now.length() < old.length()) {
            return false;
        }
        for (var from = 0; from < now.length(); from += BLOCK) {
            var to = Math.min(from + BLOCK, now.length());
            var block = now.slice(from, to);
            if (from == 0 || to > old.length() || !block.equals(old.slice(from, to))) {
                out.command("SETRANGE", from, block);
            }
        }
        return true;
    }
}
