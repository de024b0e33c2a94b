package io.minidote.doors.redis.command;

import io.minidote.base.Bytes;
import io.minidote.doors.users.Access;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// A fact that only some rows of the command table have. It stands behind the action of its row, or
/// in the [group][CommandGroup]. [Trait] and [KeyEvent] are facts, too.
public interface Fact {

    /// Categories of rights beside those that follow from the flags. `slow` replaces `fast`.
    record Categories(List<String> names) implements Fact {}

    static Fact categories(String... names) {
        return new Categories(List.of(names));
    }

    /// The module that has the command in Redis. Clients look for its name.
    ///
    /// @param version such as 80800 for 8.8.0
    record OfModule(String name, int version) implements Fact {}

    record Conditional(Trait trait, BiPredicate<ReadContext, Request> holds) implements Fact {}

    /// Estimates the number of elements that a read visits before it has its reply.
    @FunctionalInterface
    interface Work extends Fact {

        /// This number of elements takes a millisecond or two. An estimate only has to be on the
        /// right side of it.
        int MANY = 10_000;

        /// For a read that never takes long to find its reply, although that may be long.
        Work SHORT = (_, _, _) -> 0;

        long elements(Command command, ReadContext context, Request request);
    }

    /// Chooses the view for reads that can't use just any, such as searches. The door asks for it
    /// before a single request, and before a transaction that only reads.
    @FunctionalInterface
    interface Preparation extends Fact {

        /// @param otherShards the client's session token for them
        /// @return a view that covers the published one; it never fails
        CompletableFuture<ReadContext> prepare(List<Request> requests, String otherShards);
    }

    /// Decodes a word of a write without the data. For a long word the door does that before the
    /// writer gets the request: see [Request#decoded].
    record Decoding(int word, Function<Bytes, Object> decode) implements Fact {

        /// This length takes a few milliseconds.
        private static final int LONG = 512 << 10;

        public boolean isLong(Request request) {
            return request.word(word).length() >= LONG;
        }
    }

    /// The waiting of a command that blocks.
    ///
    /// @param mayBlock whether a request asks to wait
    /// @param limit its maximum wait; empty if it does not wait, or is invalid
    /// @param continued the words of a request that continues it after it has waited for some time
    record Waiting(
            Predicate<Request> mayBlock,
            Function<Request, Optional<Duration>> limit,
            BiFunction<Request, Duration, List<Bytes>> continued)
            implements Fact {}

    /// The requests of a writing command for which a view is enough, and their action.
    record Reads(Predicate<Request> applies, Command.Reading reading) implements Fact {}

    /// The action in a script of a command that otherwise uses its connection.
    record InScript(Command.Reading reading) implements Fact {}

    /// The slot of a request's words, where the keys don't give it.
    record Slot(ToIntFunction<List<Bytes>> ofWords) implements Fact {}

    /// Divides a request that has succeeded at the source of an import, so that its conditions
    /// hold. Each result has its only key in word 1.
    ///
    /// @param always whether that also happens if all keys have one slot
    record Divided(boolean always, Function<List<Bytes>, List<List<Bytes>>> ofWords)
            implements Fact {}

    /// @param width the number of words for each key
    static Fact keyByKey(int width) {
        return new Divided(
                true,
                words ->
                        words.stream()
                                .skip(1)
                                .gather(Gatherers.windowFixed(width))
                                .map(one ->
                                        Stream.concat(Stream.of(words.getFirst()), one.stream())
                                                .toList())
                                .toList());
    }

    /// The result in which a source's command may differ from that of a client here. An import
    /// reproduces the source's.
    enum Differs implements Fact {
        SCORE,
        SCORE_WITH_INCR,
        LAST_ID,
        CLAIM,
        PLACE_OF_GROUP,
        RANDOM_NUMBERS,
        NEW_DOCUMENT,
        CLEARED_VALUE,
        SUM,
        PRODUCT
    }

    /// The keys or prefixes beside [Keys] to which a user needs rights.
    record OtherKeys(Function<List<Bytes>, List<Access.KeyUse>> ofWords) implements Fact {

        /// Of a command whose reply may name or show any key.
        public static final OtherKeys ALL = new OtherKeys(_ -> Access.READS_ALL_KEYS);
    }

    /// The channels to which a user needs rights.
    record Channels(Function<List<Bytes>, List<Access.ChannelUse>> ofWords) implements Fact {}
}
