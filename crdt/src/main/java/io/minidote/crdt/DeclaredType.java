package io.minidote.crdt;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The facts that every data type states. A subclass adds its operations and codecs.
abstract class DeclaredType<S extends Crdt<S, O, E>, O, E> implements DataType<S, O, E> {

    private final String name;
    private final S empty;
    private final Pieces<S, O> pieces;
    private final Extent<S> extent;
    private final String meaning;
    private @Nullable Optional<O> reset;

    /// Set by [DataTypes], and read only there: each update asks for it several times.
    int number;

    DeclaredType(String name, S empty, Pieces<S, O> pieces, Extent<S> extent, String meaning) {
        this.name = name;
        this.empty = empty;
        this.pieces = pieces;
        this.extent = extent;
        this.meaning = meaning;
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final String meaning() {
        return meaning;
    }

    @Override
    public final S empty() {
        return empty;
    }

    @Override
    public final Pieces<S, O> pieces() {
        return pieces;
    }

    @Override
    public final Extent<S> extent() {
        return extent;
    }

    /// The operation of that name. Threads that race find the same.
    @Override
    public Optional<O> reset() {
        var found = reset;
        if (found == null) {
            found = Optional.empty();
            for (var syntax : operations()) {
                if (syntax.name().equals("reset")
                        && syntax.parse().apply(List.of())
                                instanceof Syntax.Parsed.Operation<O>(var operation)) {
                    found = Optional.of(operation);
                }
            }
            reset = found;
        }
        return found;
    }

    @Override
    public final String toString() {
        return name;
    }
}
