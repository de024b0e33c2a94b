package io.minidote.sim;

import io.minidote.replica.Response;
import java.util.function.Consumer;

/// A request without an answer yet.
interface Asker {

    Asker NOBODY = of(_ -> {});

    /// An asker that ignores the loss of its request.
    static Asker of(Consumer<Response> then) {
        return new Asker() {
            @Override
            public void answered(Response response) {
                then.accept(response);
            }

            @Override
            public void lost() {}
        };
    }

    void answered(Response response);

    /// The node has crashed or is down: the request may have been carried out or not.
    void lost();
}
