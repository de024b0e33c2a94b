package io.minidote.doors.users;

import java.util.List;
import java.util.Locale;

/// The keys that the words of MINIDOTE.ADMIN reveal, at any door.
public final class AdminAccess {

    private static final List<String> SHOW_ANY_KEY = List.of("lost", "verify");

    private AdminAccess() {}

    public static List<Access.KeyUse> keys(String word) {
        return SHOW_ANY_KEY.contains(word.toLowerCase(Locale.ROOT))
                ? Access.READS_ALL_KEYS
                : List.of();
    }

    /// The words to run for a user that may not read all keys. The status in JSON names the keys at
    /// which members differ.
    public static List<String> withoutKeys(List<String> words) {
        return String.join(" ", words).equalsIgnoreCase("status --json")
                ? List.of("status", "--json", "--without-keys")
                : words;
    }
}
