package io.minidote.replica;

import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.state.Location;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A client's request as a function, run by the one writer on the newest state: it reads, changes,
/// and returns the answer. The same state gives the same changes, always.
@FunctionalInterface
public interface Intent {

    Outcome on(Writing writing);

    default Facts facts() {
        return Facts.NONE;
    }

    /// The same intent, saying how much memory it holds on to.
    default Intent holding(long bytes) {
        return new Labelled(this::on, bytes, facts().request(), facts());
    }

    /// The same intent, exempt from the [CopyRule].
    default Intent withoutCopies() {
        return new WithCopyNeed(this, CopyNeed.NEVER);
    }

    /// The same intent for a request that is meant to read. Its reply confirms no earlier write.
    default Intent reading() {
        return new WithCopyNeed(this, CopyNeed.IF_CHANGED);
    }

    /// The same intent, done once under an id, whichever user and request come with it.
    default Intent once(RequestId id, Function<Object, Bytes> answer) {
        return once(new NamedRequest(id, Optional.empty(), true), answer);
    }

    /// The same intent, done once however often it is asked for under this name.
    ///
    /// @param answer made from the result; it is kept for repetitions of the request
    default Intent once(NamedRequest request, Function<Object, Bytes> answer) {
        return new Labelled(
                writing ->
                        switch (on(writing)) {
                            case Outcome.Done(var result) -> new Outcome.Done(answer.apply(result));
                            case Outcome.Refused refused -> refused;
                            case Outcome.Expects expects ->
                                    new Outcome.Expects(
                                            expects.objects(),
                                            expects.atMost(),
                                            answer.apply(expects.otherwise()),
                                            expects.again().once(request, answer),
                                            expects.meanwhile(),
                                            expects.retry(),
                                            expects.isHeld());
                        },
                facts().bytes(),
                Optional.of(request),
                facts());
    }

    /// The same request with another function. It keeps [Facts#bytes], [Facts#request],
    /// [Facts#firstKey] and [Facts#copyNeed]; [Facts#onlyLooks] and [Facts#isBrief] are false.
    default Intent instead(Function<Writing, Outcome> doing) {
        return new Labelled(doing, facts().bytes(), facts().request(), facts());
    }

    /// The facts that are needed before an intent runs. A wrapper passes them on as a whole. An
    /// intent may implement this itself, so that they take no memory.
    interface Facts {
        Facts NONE = new Facts() {};

        /// How much memory it holds on to until it is answered, in bytes; as far as it says.
        default long bytes() {
            return 0;
        }

        /// The id by which the client may repeat the request without running it again; empty if it
        /// has none.
        default Optional<NamedRequest> request() {
            return Optional.empty();
        }

        /// The key that it looks at first, where that is known. The processor fetches the keys of
        /// many requests from memory together, in a fraction of the time that it takes one after
        /// the other.
        default Optional<Location> firstKey() {
            return Optional.empty();
        }

        /// Whether it is certain to change nothing.
        default boolean onlyLooks() {
            return false;
        }

        /// Whether its reply waits for copies at other members.
        ///
        /// @param writing the transaction that it has run on
        default CopyNeed copyNeed(Writing writing) {
            return onlyLooks() ? CopyNeed.IF_CHANGED : CopyNeed.ALWAYS;
        }

        /// Whether it also runs while a move keeps clients from writing.
        default boolean isOfMove() {
            return false;
        }

        /// Whether it is done in microseconds, so that a thread with other work may do it.
        default boolean isBrief() {
            return false;
        }
    }

    /// The result of an intent. Unless it is done, nothing of it has happened.
    sealed interface Outcome {
        /// Ends a trial. Unlike other refusals, it stays local even after a change of a strong key.
        Refused DROPPED = new Refused("it was only tried");

        /// @param result what the asker is told; means nothing to the replica
        record Done(Object result) implements Outcome {}

        /// @param why names the thing, the value, and what would have been right
        record Refused(String why) implements Outcome {}

        /// It can't be done yet: it needs an object that does not exist. Once one of these exists,
        /// created by this replica or another, it is tried again, in the order of arrival.
        ///
        /// @param atMost how long it waits for that
        /// @param otherwise what the asker is told when that is over, or when it cannot wait
        /// @param again what is tried then, as often as it expects something
        /// @param meanwhile changes that are made when the wait begins, if there is room for them
        /// @param retry the time after which it is tried again without a change; zero for never
        /// @param isHeld null unless the door holds it back although its object exists. Once this
        ///   gives false, it is tried again before all requests that arrive later
        record Expects(
                List<Key<?, ?, ?>> objects,
                Duration atMost,
                Object otherwise,
                Intent again,
                List<Change<?, ?, ?>> meanwhile,
                Duration retry,
                @Nullable BooleanSupplier isHeld)
                implements Outcome {

            /// Nothing is expected for longer.
            public static final Duration FOR_EVER = Duration.ofDays(365_000);

            public Expects {
                objects = List.copyOf(objects);
                meanwhile = List.copyOf(meanwhile);
                atMost = atMost.compareTo(FOR_EVER) < 0 ? atMost : FOR_EVER;
            }

            public Expects(
                    List<Key<?, ?, ?>> objects, Duration atMost, Object otherwise, Intent again) {
                this(objects, atMost, otherwise, again, List.of(), Duration.ZERO, null);
            }

            /// The same with something else around what is tried again.
            public Expects with(UnaryOperator<Intent> around) {
                return new Expects(
                        objects, atMost, otherwise, around.apply(again), meanwhile, retry, isHeld);
            }
        }
    }
}
