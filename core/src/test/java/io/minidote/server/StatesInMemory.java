package io.minidote.server;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.broadcast.StateChunk;
import io.minidote.broadcast.StateChunk.End;
import io.minidote.codec.SavedCodec;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.transfer.StateLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/// The files of one replica's state transfers, for tests without a disk.
public final class StatesInMemory {

    final Map<Long, List<StateChunk>> outgoing = new TreeMap<>();

    /// The complete chunks of the received snapshot.
    final List<Bytes> received = new ArrayList<>();

    private final List<Bytes> begun = new ArrayList<>();
    private final IntSupplier pieceBytes;
    private final Supplier<View> published;
    private final Consumer<Input> tell;
    private Optional<Action.OpenState> open = Optional.empty();
    private Optional<StateLoader> loader = Optional.empty();
    private int pieces;
    private long bytes;
    private boolean isComplete;

    public StatesInMemory(IntSupplier pieceBytes, Supplier<View> published, Consumer<Input> tell) {
        this.pieceBytes = pieceBytes;
        this.published = published;
        this.tell = tell;
    }

    static List<StateChunk> pieces(SavedState saved, int pieceBytes) {
        var chunks = new ArrayList<Bytes>();
        chunks.addAll(SavedCodec.chunks(saved));
        var pieces = new ArrayList<StateChunk>();
        for (var chunk : chunks) {
            for (var at = 0; at < chunk.length(); at += pieceBytes) {
                var to = Math.min(chunk.length(), at + pieceBytes);
                var end = to < chunk.length() ? End.NOTHING : End.UNIT;
                pieces.add(new StateChunk(end, 0, chunk.slice(at, to)));
            }
        }
        pieces.add(new StateChunk(End.STATE, 100, pieces.removeLast().bytes()));
        return pieces;
    }

    private static long length(List<StateChunk> pieces) {
        return pieces.stream().mapToLong(piece -> piece.bytes().length()).sum();
    }

    public void perform(Action.OfTransfer action) {
        switch (action) {
            case Action.WriteState(var transfer, var saved) ->
                    outgoing.put(transfer, pieces(saved, pieceBytes.getAsInt()));
            case Action.ReadState(var transfer, var from, var count) -> {
                var all = outgoing.getOrDefault(transfer, List.of());
                var some = all.subList(from, Math.min(all.size(), from + count));
                var offset = length(all.subList(0, from));
                tell.accept(new Input.StateRead(transfer, from, some, offset, length(all)));
            }
            case Action.EndState(var transfer) -> outgoing.remove(transfer);
            case Action.OpenState opening -> {
                if (!opening.resumes()) {
                    drop();
                }
                open = Optional.of(opening);
                loader = Optional.of(new StateLoader(opening, published));
                load(received);
            }
            case Action.StoreState(var piece) -> store(piece);
            case Action.DropState() -> drop();
        }
    }

    private void store(StateChunk piece) {
        pieces++;
        bytes += piece.bytes().length();
        isComplete = piece.last();
        begun.add(piece.bytes());
        if (piece.end() == End.NOTHING) {
            load(List.of());
        } else {
            received.add(ByteWriter.joined(begun.toArray(Bytes[]::new)));
            begun.clear();
            load(List.of(received.getLast()));
        }
    }

    private void load(List<Bytes> chunks) {
        tell.accept(new Input.StateStored(open.orElseThrow().attempt(), pieces, bytes, isComplete));
        for (var chunk : chunks) {
            var failure =
                    loader.filter(it -> it.wants(chunk.length())).flatMap(it -> it.accept(chunk));
            failure.ifPresent(tell);
            loader = loader.filter(_ -> failure.isEmpty());
        }
        loader.filter(_ -> isComplete).map(StateLoader::finish).ifPresent(tell);
    }

    void drop() {
        open = Optional.empty();
        received.clear();
        begun.clear();
        pieces = 0;
        bytes = 0;
        isComplete = false;
    }

    /// The node starts again.
    Optional<Input> restart() {
        outgoing.clear();
        return open.filter(it -> it.transfer() != 0 && !received.isEmpty())
                .map(it ->
                        new Input.StateFound(
                                it.donor(),
                                it.transfer(),
                                StateLoader.header(received.getFirst())
                                        .orElseThrow()
                                        .view()
                                        .clock()));
    }
}
