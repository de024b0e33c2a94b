package io.minidote.doors.redis.script;

import io.minidote.base.Bytes;
import java.util.List;

/// The flags in the first line of a script: `#!lua flags=no-writes,allow-oom`.
///
/// @param writes whether it may
record ScriptFlags(boolean writes) {

    static final ScriptFlags USUAL = new ScriptFlags(true);

    /// The flags of scripts and of functions.
    static final List<String> KNOWN =
            List.of("no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys");

    /// @throws IllegalArgumentException with Redis's words, where the line is wrong
    static ScriptFlags of(Bytes text) {
        if (!Shebang.begins(text)) {
            return USUAL;
        }
        var line =
                Shebang.words(text)
                        .orElseThrow(() ->
                                new IllegalArgumentException("Invalid engine in script shebang"));
        if (!line.getFirst().equals("#!lua")) {
            throw new IllegalArgumentException(
                    "Unexpected engine in script shebang: " + line.getFirst());
        }
        var writes = true;
        for (var word : line.subList(1, line.size())) {
            if (!word.startsWith("flags=")) {
                throw new IllegalArgumentException("Unknown lua shebang option: " + word);
            }
            for (var flag : word.substring("flags=".length()).split(",")) {
                if (!KNOWN.contains(flag) && !word.equals("flags=")) {
                    throw new IllegalArgumentException(
                            "Unexpected flag in script shebang: " + flag);
                }
                writes &= !flag.equals("no-writes");
            }
        }
        return writes ? USUAL : new ScriptFlags(false);
    }
}
