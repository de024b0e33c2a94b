package io.minidote.base;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Refuses the null arguments of programs that embed Minidote. Each method throws a
/// [NullPointerException] that names the argument.
public final class NullCheck {

    private NullCheck() {}

    public static <T> T of(@Nullable T argument, String name) {
        if (argument == null) {
            throw new NullPointerException(name + " is null");
        }
        return argument;
    }

    /// An unmodifiable copy without null elements.
    public static <T> List<T> copy(@Nullable Collection<? extends T> argument, String name) {
        try {
            return List.copyOf(of(argument, name));
        } catch (NullPointerException _) {
            throw new NullPointerException(
                    name + (argument == null ? " is null" : " contains null"));
        }
    }

    /// The map itself, which has no null keys or values.
    public static <K, V> Map<K, V> entries(@Nullable Map<K, V> argument, String name) {
        var map = of(argument, name);
        map.forEach((key, value) -> {
            if (key == null || value == null) {
                throw new NullPointerException(name + " contains null");
            }
        });
        return map;
    }

    /// The UTF-8 bytes of a text.
    public static Bytes bytes(@Nullable String argument, String name) {
        return Bytes.of(of(argument, name));
    }

    /// The UTF-8 bytes of each text.
    public static List<Bytes> bytes(String @Nullable [] argument, String name) {
        var texts = of(argument, name);
        var all = new ArrayList<Bytes>(texts.length);
        for (var text : texts) {
            if (text == null) {
                throw new NullPointerException(name + " contains null");
            }
            all.add(Bytes.of(text));
        }
        return all;
    }
}
