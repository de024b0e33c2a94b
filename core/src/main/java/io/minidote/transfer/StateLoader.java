package io.minidote.transfer;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.budget.Price;
import io.minidote.codec.ChunkResult;
import io.minidote.codec.SavedCodec;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.state.MemoryLimit;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.store.Layout;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decodes a peer's state beside the data of this replica, while it arrives. It does not run on the
/// writer's thread.
///
/// If the memory has no room for both, the decoded part is dropped, and only the header remains.
///
/// Updates may wait for about 2 s until then. The node later merges in place.
public final class StateLoader {

    private final long attempt;
    private final MemoryLimit memory;
    private final Layout layout;
    private final Supplier<View> published;
    private volatile SavedCodec.@Nullable Reader reader;
    private Optional<SavedState> header = Optional.empty();
    private volatile int chunks;

    /// @param published the newest view. Its objects are used in place of equal decoded ones
    public StateLoader(Action.OpenState open, Supplier<View> published) {
        attempt = open.attempt();
        memory = open.memory();
        layout = open.layout();
        this.published = published;
        reader = new SavedCodec.Reader(this::known, layout);
    }

    private <S extends Crdt<S, O, E>, O, E> S known(Key<S, O, E> key) {
        return published.get().objects().get(key);
    }

    /// The state of a first chunk, without objects and answers; empty if the chunk is malformed.
    public static Optional<SavedState> header(Bytes chunk) {
        var reader = new SavedCodec.Reader();
        return reader.accept(chunk) instanceof Decoded.Value<Integer>
                ? Optional.of(reader.finish())
                : Optional.empty();
    }

    /// Whether the next chunk is to be passed to [#accept]. After the first no, none is.
    public boolean wants(int chunkBytes) {
        if (reader != null && chunks > 0 && !layout.fits().test(Price.PORTION.of(0, chunkBytes))) {
            reader = null;
        }
        return reader != null;
    }

    /// Whether it keeps the decoded chunks. For any thread.
    public boolean holdsData() {
        return reader != null && chunks > 0;
    }

    /// Drops the decoded part, as a lack of room does.
    public void dropData() {
        if (holdsData()) {
            reader = null;
        }
    }

    /// Decodes the next chunk.
    ///
    /// @return the failure that ends the transfer
    public Optional<Input.FetchFailed> accept(Bytes chunk) {
        if (reader == null) {
            return Optional.empty();
        }
        switch (reader.acceptWithin(chunk, layout.fits())) {
            case ChunkResult.Accepted _ -> {}
            case ChunkResult.NoRoom _ -> {
                reader = null;
                return Optional.empty();
            }
            case ChunkResult.Malformed(var why) -> {
                return failure(
                        Input.FetchFailed.Cause.DAMAGE,
                        "its chunk %d is malformed: %s".formatted(chunks, why));
            }
        }
        if (chunks++ == 0) {
            header = header(chunk);
        }
        return fits(reader.weight())
                ? Optional.empty()
                : failure(Input.FetchFailed.Cause.MEMORY, tooHeavy(memory));
    }

    static String tooHeavy(MemoryLimit memory) {
        return "it weighs more than memory.max and memory.reserve here (%d + %d bytes)"
                .formatted(memory.max(), memory.reserve());
    }

    private Optional<Input.FetchFailed> failure(Input.FetchFailed.Cause cause, String why) {
        reader = null;
        return Optional.of(new Input.FetchFailed(attempt, cause, why));
    }

    /// The result, after the last chunk.
    public Input.OfTransfer finish() {
        var whole = wants(0) ? reader : null;
        reader = null;
        if (whole != null && !whole.mayEnd()) {
            return new Input.FetchFailed(
                    attempt, Input.FetchFailed.Cause.DAMAGE, "it ends within an object");
        }
        return whole == null
                ? new Input.StateLoaded(attempt, header.orElseThrow(), false)
                : new Input.StateLoaded(attempt, whole.finish(), true);
    }

    private long weightHere() {
        var view = published.get();
        return view.objects().weight() + view.answers().weight();
    }

    /// A state that weighs no more than the data always fits: a replica at its limit must be able
    /// to catch up. Removals that the donor lacks may take as much again from it.
    private boolean fits(long weight) {
        var most = Math.max(weightHere(), memory.max() + memory.reserve());
        return weight <= most
                || (weight - most <= most
                        && !header.orElseThrow().view().clock().covers(published.get().clock()));
    }
}
