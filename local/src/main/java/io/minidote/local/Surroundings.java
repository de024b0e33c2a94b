package io.minidote.local;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The environment of a process: a network of its own, a clock of its own, another build.
///
/// @param prefix words before the command, of programs that turn into it and so keep its number
/// @param classPath of the build that runs, if it is not that of this process
public record Surroundings(List<String> prefix, Optional<String> classPath) {

    /// As this process has it.
    public static final Surroundings USUAL = new Surroundings(List.of());

    public Surroundings {
        prefix = List.copyOf(prefix);
    }

    public Surroundings(List<String> prefix) {
        this(prefix, Optional.empty());
    }

    /// These, and others within them.
    public Surroundings with(Surroundings inner) {
        return new Surroundings(
                Stream.concat(prefix.stream(), inner.prefix.stream()).toList(),
                inner.classPath.or(() -> classPath));
    }
}
