package io.minidote.programs;

import java.util.List;

/// The cases of a parameterised test whose further cases repeat its first ones at a high cost.
public final class Cases {

    private Cases() {}

    /// The first `count` cases, and all of them with `-Plong`.
    @SafeVarargs
    @SuppressWarnings("varargs") // the list copies the array
    public static <T> List<T> first(int count, T... all) {
        return List.of(all).subList(0, Boolean.getBoolean("minidote.long") ? all.length : count);
    }
}
