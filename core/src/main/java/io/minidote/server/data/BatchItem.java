package io.minidote.server.data;

import io.minidote.replica.CallId;
import io.minidote.replica.Response;
import java.util.List;

/// One of several updates that are answered together.
///
/// @param results those of all of them
/// @param index its place in the batch
public record BatchItem(List<Object> results, int index) implements CallId {

    public void done(Object result) {
        results.set(index, result);
    }

    public boolean isLast() {
        return index == results.size() - 1;
    }

    public void answer(Response response) {
        done(response instanceof Response.Updated(_, var result) ? result : response);
    }
}
