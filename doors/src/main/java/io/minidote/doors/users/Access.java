package io.minidote.doors.users;

import io.minidote.base.Bytes;
import java.util.List;

/// The facts about a request that rights depend on. Computed only as far as the rights of its user
/// need them.
public interface Access {

    /// The keys of a request whose reply may name or show any key.
    List<KeyUse> READS_ALL_KEYS = List.of(new KeyUse(Bytes.EMPTY, true, false, true));

    /// In small letters; a subcommand is `client|list`.
    String command();

    /// The word behind the command; empty if there is none.
    default String firstArgument() {
        return "";
    }

    List<KeyUse> keys();

    default List<ChannelUse> channels() {
        return List.of();
    }

    /// @param reads whether its value is told
    /// @param writes whether it may change
    /// @param isPrefix whether it stands for all keys that begin like it
    record KeyUse(Bytes key, boolean reads, boolean writes, boolean isPrefix) {

        public KeyUse(Bytes key, boolean reads, boolean writes) {
            this(key, reads, writes, false);
        }

        String name() {
            return key.text() + (isPrefix ? "*" : "");
        }
    }

    /// @param isPattern whether it stands for all channels that fit it
    record ChannelUse(Bytes name, boolean isPattern) {}

    /// A command with the keys that it uses.
    static Access of(String command, List<KeyUse> keys) {
        return new Access() {
            @Override
            public String command() {
                return command;
            }

            @Override
            public List<KeyUse> keys() {
                return keys;
            }
        };
    }
}
