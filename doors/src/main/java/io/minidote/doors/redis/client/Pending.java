package io.minidote.doors.redis.client;

import io.minidote.doors.redis.protocol.Answer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A request that has begun and has no reply yet, or several that are answered together.
public interface Pending {

    /// The protocol version of the reply: that of the connection when the request came.
    int protocol();

    boolean ready();

    /// Its reply will not be written.
    default void drop() {}

    /// Replies `why` to an update, unless it has begun.
    default void giveUp(Answer why) {}

    /// The next reply. Called once for each request, when it is [#ready] and all earlier requests
    /// are answered.
    Answer answer();

    /// Whether [#answer] has returned the reply to its last request.
    default boolean isOver() {
        return true;
    }

    /// Requests that go to the writer together. Later ones can join until it is sent.
    interface Batch extends Pending {
        /// Whether it has room for a request with so many bytes.
        boolean takes(int protocol, long more);

        void add(Answer known);

        boolean isBrief();

        /// The memory of its requests.
        long bytes();

        void send();
    }

    /// A request whose reply is known.
    record Known(int protocol, Answer answer) implements Pending {
        @Override
        public boolean ready() {
            return true;
        }
    }

    /// A request whose reply is made when all earlier requests are answered.
    record Due(int protocol, Supplier<Answer> read) implements Pending {
        @Override
        public boolean ready() {
            return true;
        }

        @Override
        public Answer answer() {
            return read.get();
        }
    }

    /// A request whose result comes from another thread.
    final class Waiting<T> implements Pending, Consumer<T> {

        private final int protocol;
        private final Function<T, Answer> meaning;
        private final Runnable wake;
        private volatile @Nullable T result;

        /// @param meaning makes the reply from the result, on the connection's thread
        /// @param wake wakes the connection, called on any thread
        public Waiting(int protocol, Function<T, Answer> meaning, Runnable wake) {
            this.protocol = protocol;
            this.meaning = meaning;
            this.wake = wake;
        }

        @Override
        public void accept(T answer) {
            result = answer;
            wake.run();
        }

        @Override
        public int protocol() {
            return protocol;
        }

        @Override
        public boolean ready() {
            return result != null;
        }

        @Override
        public Answer answer() {
            var known = result;
            if (known == null) {
                throw new IllegalStateException("the result has not arrived");
            }
            return meaning.apply(known);
        }
    }
}
