package io.minidote.strong;

import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.execution.TransactionBuilder;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// The commit of an interactive transaction as a strong transaction. Such a transaction is made on
/// the newest state, so it requires some objects to be as in its view: those that the client has
/// named, the strong ones that it changes, and lists, whose operations name positions.
public final class StrongCommit {
    private StrongCommit() {}

    /// @param drafted the intent after a run on `view`
    public static Intent of(
            Intent intent, TransactionBuilder drafted, View view, List<Key<?, ?, ?>> unchanged) {
        var required = new LinkedHashMap<Key<?, ?, ?>, Crdt<?, ?, ?>>();
        unchanged.forEach(key -> required.put(key, view.read(key)));
        drafted.decided().forEach(key -> required.put(key, view.read(key)));
        return intent.instead(writing -> {
            var changed = new ArrayList<Key<?, ?, ?>>();
            required.forEach((key, then) -> {
                Crdt<?, ?, ?> now = writing.read(key);
                if (now != then && !now.value().equals(then.value())) {
                    changed.add(key);
                }
            });
            return changed.isEmpty()
                    ? intent.on(writing)
                    : new Intent.Outcome.Done(new Response.Changed(changed));
        });
    }
}
