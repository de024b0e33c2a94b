package io.minidote.replica;

import java.util.function.Consumer;

/// A callback that names the client of its request. The requests of one client keep their order,
/// and clients are served in turn. All other callbacks count as one client: a Java program may hand
/// its sequence of updates from thread to thread.
///
/// @param client compared by identity
public record ClientCallback(Object client, Consumer<Response> answer)
        implements Consumer<Response> {

    /// Gives `wrapper` the client of the callback that it wraps.
    public static Consumer<Response> around(
            Consumer<Response> wrapped, Consumer<Response> wrapper) {
        return wrapped instanceof ClientCallback named
                ? new ClientCallback(named.client, wrapper)
                : wrapper;
    }

    @Override
    public void accept(Response response) {
        answer.accept(response);
    }
}
