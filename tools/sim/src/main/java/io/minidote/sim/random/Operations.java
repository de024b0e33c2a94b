package io.minidote.sim.random;

import io.minidote.base.Bytes;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.Syntax;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Draws the arguments of any operation in the catalogue.
///
/// @param word draws a value, an element or a number
/// @param time draws a time in milliseconds since 1970
record Operations(Chance chance, Supplier<Bytes> word, LongSupplier time) {

    /// Names that nearly always exist.
    private static final List<Bytes> REPLICAS = List.of(Bytes.of("a"), Bytes.of("b"));

    private static final List<Bytes> BITS = List.of(Bytes.of("i3"), Bytes.of("u9"));
    private static final List<Bytes> OVERFLOWS =
            List.of(Bytes.of("wrap"), Bytes.of("saturate"), Bytes.of("fail"));

    /// The types up to this one are drawn in every run. Another number would change the runs of all
    /// remembered seeds, so a later type gets seeds of its own.
    static final List<DataTypes.Entry> TYPES = DataTypes.ALL.subList(0, 19);

    /// Empty if the drawn arguments are wrong.
    <O> Optional<O> of(Syntax<O> syntax) {
        return syntax.parse().apply(words(syntax))
                        instanceof Syntax.Parsed.Operation<O>(var operation)
                ? Optional.of(operation)
                : Optional.empty();
    }

    private List<Bytes> words(Syntax<?> syntax) {
        var words = new ArrayList<Bytes>();
        DataType<?, ?, ?> type = ResettableCounter.TYPE;
        for (var argument : syntax.arguments().split(" ")) {
            switch (argument) {
                case "" -> {}
                case "milliseconds" -> words.add(Bytes.of(time.getAsLong()));
                case "replica" -> words.add(chance.pick(REPLICAS));
                case "…" -> {
                    for (var more = chance.below(3); more > 0; more--) {
                        words.add(word.get());
                    }
                }
                case "bits" -> words.add(chance.pick(BITS));
                case "overflow" -> words.add(chance.pick(OVERFLOWS));
                case "type" -> {
                    type = chance.pick(TYPES).type();
                    words.add(Bytes.of(type.name()));
                }
                case "operation" -> {
                    var operation = chance.pick(type.operations());
                    words.add(Bytes.of(operation.name()));
                    words.addAll(words(operation));
                    return words;
                }
                default -> words.add(word.get());
            }
        }
        return words;
    }
}
