package io.minidote.sim;

import io.minidote.replica.Response;

/// A request without an answer yet.
interface Asker {

    Asker NOBODY =
            new Asker() {
                @Override
                public void answered(Response response) {}

                @Override
                public void lost() {}
            };

    void answered(Response response);

    /// The node has crashed or is down: the request may have been carried out or not.
    void lost();
}
