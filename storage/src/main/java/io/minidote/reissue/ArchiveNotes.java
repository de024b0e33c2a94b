package io.minidote.reissue;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.ReissueResult.Remark;
import io.minidote.state.View;
import io.minidote.storage.Archives;
import io.minidote.transaction.Transaction;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/// The files and the counts that tell the operator what has become of the updates in one archive.
final class ArchiveNotes implements Closeable {

    private final Archives archives;
    private final Return.Listener listener;
    private final SkippedChangesFile skipped;
    private final CreatedKeysFile created;
    private ReissueProgress progress;

    ArchiveNotes(Archives archives, ReplicaId of, Return.Listener listener) throws IOException {
        this.archives = archives;
        this.listener = listener;
        progress = ReissueProgress.atStart(of);
        var disk = archives.notesOn(of);
        skipped = new SkippedChangesFile(disk);
        try {
            created = new CreatedKeysFile(disk);
        } catch (IOException failed) {
            skipped.close();
            throw failed;
        }
    }

    ReissueProgress progress() {
        return progress;
    }

    /// Whether the change of this name is listed.
    boolean lists(Dot change) {
        return skipped.have(change);
    }

    void countReissued(Tagged<Transaction> update) {
        progress = progress.with(update.payload().effects().size(), 0);
    }

    /// Counts changes of an update that an earlier attempt has listed.
    void foundListed(ReplicaId origin, Tagged<Transaction> update, int changes) {
        progress = progress.with(0, changes);
        listener.listed(origin, update.first().counter(), update.last().counter());
    }

    void store(ReplicaId origin, Remark remark) throws IOException {
        var update = remark.on().update();
        if (remark.isListed()) {
            skipped.putAside(update, remark.texts());
            foundListed(origin, update, update.payload().effects().size());
        } else {
            skipped.note(update, remark.texts());
            for (var position : remark.texts().keySet()) {
                var offset = update.payload().effects().get(position).offset();
                listener.noted(new Dot(origin, update.first().counter() + offset));
            }
        }
        remark.markStored();
    }

    /// Lists a transaction whose first parts were pruned.
    void listIncomplete(Tagged<Transaction> whole) throws IOException {
        skipped.incomplete(whole.first());
        foundListed(whole.first().replica(), whole, whole.dots());
    }

    /// @param last the counter of the last pruned update
    /// @param view has all reissues
    void listPruned(Dot first, long last, View view) throws IOException {
        new PrunedUpdates(skipped, first).list(last, archives.snapshotsAside(progress.of()), view);
        progress = progress.withPruned(last - first.counter() + 1);
        listener.pruned(first.replica(), first.counter(), last);
    }

    void addCreated(List<String> names) throws IOException {
        created.add(names);
    }

    void sync() throws IOException {
        skipped.sync();
    }

    /// Marks the archive as finished.
    void finish() throws IOException {
        created.finish(skipped);
        skipped.finish(progress.of(), progress.summary());
        progress = progress.atEnd();
    }

    @Override
    public void close() throws IOException {
        try (created) {
            skipped.close();
        }
    }
}
