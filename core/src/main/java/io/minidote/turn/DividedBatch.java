package io.minidote.turn;

import io.minidote.clock.VectorClock;
import io.minidote.replica.Batch;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A batch that the end of a turn has divided. Its client gets one response for both portions.
final class DividedBatch {
    /// The updates of a batch from an index on.
    record Rest(Batch whole, int from) implements Batch {
        @Override
        public int size() {
            return whole.size() - from;
        }

        @Override
        public Intent intent(int index) {
            return whole.intent(from + index);
        }

        @Override
        public void pause() {
            whole.pause();
        }
    }

    private final Consumer<Response> answer;
    private final int firstSize;
    private final int restSize;
    private @Nullable Response first;
    private @Nullable Response rest;

    DividedBatch(Consumer<Response> answer, int firstSize, int restSize) {
        this.answer = answer;
        this.firstSize = firstSize;
        this.restSize = restSize;
    }

    void answerFirst(Response response) {
        first = response;
        answerIfComplete();
    }

    /// It may come first, while the other portion waits for copies.
    void answerRest(Response response) {
        rest = response;
        answerIfComplete();
    }

    private void answerIfComplete() {
        if (first == null || rest == null) {
            return;
        }
        if (first instanceof Response.Unknown || rest instanceof Response.Unknown) {
            answer.accept(first instanceof Response.Unknown ? first : rest);
            return;
        }
        var results = new ArrayList<>(results(first, firstSize));
        results.addAll(results(rest, restSize));
        answer.accept(new Response.UpdatedEach(clock(first).join(clock(rest)), results));
    }

    private static List<Object> results(Response response, int size) {
        return response instanceof Response.UpdatedEach each
                ? each.results()
                : Collections.nCopies(size, response);
    }

    private static VectorClock clock(Response response) {
        return response instanceof Response.UpdatedEach each ? each.clock() : VectorClock.EMPTY;
    }
}
