package io.minidote.server.data;

import io.minidote.replica.Batch;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import java.util.List;

/// Loads the keys of coming updates into the processor's cache together, so that their misses
/// overlap.
public final class KeyPrefetch {

    /// The keys of a batch with up to this number of updates are fetched with those of other
    /// inputs.
    private static final int FEW = 4;

    private final Data data;

    public KeyPrefetch(Data data) {
        this.data = data;
    }

    /// Fetches the keys of updates that came one by one, or nearly so.
    public void fetchEach(List<Input> inputs) {
        for (var input : inputs) {
            if (input instanceof Input.Update update) {
                expect(update.intent());
            } else if (input instanceof Input.Updates updates && updates.batch().size() <= FEW) {
                expect(updates.batch());
            }
        }
        data.state.fetch();
    }

    /// Fetches the keys of a batch that [#fetchEach] has left out.
    public void fetch(Batch batch) {
        if (batch.size() > FEW) {
            expect(batch);
            data.state.fetch();
        }
    }

    private void expect(Batch batch) {
        for (var i = 0; i < batch.size(); i++) {
            expect(batch.intent(i));
        }
    }

    private void expect(Intent intent) {
        var key = intent.facts().firstKey();
        if (key.isPresent()) {
            data.state.expect(key.get().bucket(), key.get().key());
        }
    }
}
