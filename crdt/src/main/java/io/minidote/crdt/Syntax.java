package io.minidote.crdt;

import io.minidote.base.Bytes;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongFunction;

/// The syntax of an operation for clients: `increment n`.
///
/// @param name the operation's name
/// @param arguments the names of its arguments, as a help text shows them; `element …` takes one or
///   more
/// @param meaning one sentence
/// @param parse returns the operation, or the reason why the arguments are invalid
public record Syntax<O>(
        String name, String arguments, String meaning, Function<List<Bytes>, Parsed<O>> parse) {

    /// An operation, or an error in its arguments.
    public sealed interface Parsed<O> {
        record Operation<O>(O operation) implements Parsed<O> {}

        record Malformed<O>(String why) implements Parsed<O> {}
    }

    /// An operation whose number of words is checked before they are parsed.
    ///
    /// @param expected the arguments in words, for the message about another number of them
    /// @param parse gets one word for each of the `arguments`, or more if they end with `…`
    static <O> Syntax<O> of(
            String name,
            String arguments,
            String expected,
            String meaning,
            Function<List<Bytes>, Parsed<O>> parse) {
        var isOpen = arguments.endsWith(" …");
        var count = arguments.split(" ").length - (isOpen ? 1 : 0);
        return new Syntax<>(
                name,
                arguments,
                meaning,
                words ->
                        words.size() == count || isOpen && words.size() > count
                                ? parse.apply(words)
                                : malformed(
                                        "%s takes %s, not %d arguments",
                                        name, expected, words.size()));
    }

    /// An operation without arguments.
    public static <O> Syntax<O> plain(String name, String meaning, O operation) {
        return new Syntax<>(
                name,
                "",
                meaning,
                words ->
                        words.isEmpty()
                                ? new Parsed.Operation<>(operation)
                                : malformed("%s takes no arguments, not %d", name, words.size()));
    }

    /// An operation with one argument, any bytes.
    public static <O> Syntax<O> bytes(
            String name, String argument, String meaning, Function<Bytes, O> operation) {
        return of(
                name,
                argument,
                "one " + argument,
                meaning,
                words -> parsed(operation.apply(words.getFirst())));
    }

    /// An operation with one or more arguments, any bytes.
    public static <O> Syntax<O> elements(
            String name, String meaning, Function<List<Bytes>, O> operation) {
        return new Syntax<>(
                name,
                "element …",
                meaning,
                words ->
                        words.isEmpty()
                                ? malformed("%s takes one or more elements, not none", name)
                                : new Parsed.Operation<>(operation.apply(words)));
    }

    /// An operation with one argument, an integer from `least` to the greatest of 64 bits.
    public static <O> Syntax<O> integer(
            String name, long least, String meaning, LongFunction<O> operation) {
        return integer(name, "n", least, Long.MAX_VALUE, meaning, operation);
    }

    /// An operation with one argument, an integer from `least` to `most`.
    public static <O> Syntax<O> integer(
            String name,
            String argument,
            long least,
            long most,
            String meaning,
            LongFunction<O> operation) {
        return new Syntax<>(
                name,
                argument,
                meaning,
                words -> {
                    var number =
                            words.size() == 1 ? words.getFirst().integer() : OptionalLong.empty();
                    return number.isPresent()
                                    && number.getAsLong() >= least
                                    && number.getAsLong() <= most
                            ? new Parsed.Operation<>(operation.apply(number.getAsLong()))
                            : malformed(
                                    "%s takes an integer from %d to %d, not %s",
                                    name,
                                    least,
                                    most,
                                    words.size() == 1
                                            ? "'" + words.getFirst() + "'"
                                            : words.size() + " arguments");
                });
    }

    /// Whether the argument at an index is a JSON text.
    public boolean takesJson(int index) {
        var names = List.of(arguments.replace(" …", "").split(" "));
        return names.get(Math.min(index, names.size() - 1)).equals("json");
    }

    static <O> Parsed<O> parsed(O operation) {
        return new Parsed.Operation<>(operation);
    }

    static <O> Parsed<O> malformed(String why, Object... values) {
        return new Parsed.Malformed<>(why.formatted(values));
    }

    @Override
    public String toString() {
        return arguments.isEmpty() ? name : name + " " + arguments;
    }
}
