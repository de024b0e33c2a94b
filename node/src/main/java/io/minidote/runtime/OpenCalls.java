package io.minidote.runtime;

import io.minidote.replica.Response;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// The calls for which threads of this program wait. A failure can strike while a request is in
/// neither the mailbox nor the gateway, so a failing node answers its callers from here, too.
@SuppressWarnings("UndefinedEquals") // futures are compared by identity
public final class OpenCalls {

    private final Set<CompletableFuture<Response>> open = ConcurrentHashMap.newKeySet();

    OpenCalls() {}

    /// @param question hands a request to the node, with the callback for its response
    public CompletableFuture<Response> ask(Consumer<Consumer<Response>> question) {
        var answer = new CompletableFuture<Response>();
        open.add(answer);
        try {
            question.accept(response -> complete(answer, response));
        } catch (Throwable failed) {
            open.remove(answer);
            throw failed;
        }
        return answer;
    }

    private void complete(CompletableFuture<Response> answer, Response response) {
        answer.complete(response);
        open.remove(answer);
    }

    void answerAll(Response response) {
        for (var answer : open) {
            complete(answer, response);
        }
    }
}
