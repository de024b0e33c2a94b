package io.minidote.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Decoded;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.FrameCodec;
import io.minidote.engine.Cluster.Machine;
import io.minidote.execution.ArchiveReplay;
import io.minidote.execution.Parts;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.transaction.Effect;
import io.minidote.transaction.ReissuedDots;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// Reissues archived updates at a machine, as its node would.
final class Successor {

    record Note(Effect<?, ?, ?> effect, String text) {}

    final List<Tagged<Transaction>> listed = new ArrayList<>();
    final List<Note> notes = new ArrayList<>();
    final ReissuedDots dots = new ReissuedDots();

    private final Machine machine;
    private ArchiveReplay replay = new ArchiveReplay();

    /// @param earlier the successors before it
    Successor(Machine machine, Machine... earlier) {
        this.machine = machine;
        List.of(earlier).forEach(this::addReissues);
        addReissues(machine);
    }

    private void addReissues(Machine successor) {
        var parts = new Parts.Collector();
        for (var frame : successor.log) {
            if (frame.first().replica().equals(successor.id)
                    && FrameCodec.readAlone(frame)
                            instanceof Decoded.Value<Tagged<Transaction>>(var tagged)) {
                dots.add(parts.next(tagged));
            }
        }
    }

    /// Reads the state that the updates of `old` after the cut had seen.
    void read(Machine old, long cut) {
        replay = new ArchiveReplay();
        RemovalScenario.unshared(old, cut).forEach(update -> replay.expect(update.payload()));
        for (var frame : old.log) {
            if (!(frame.first().replica().equals(old.id) && frame.first().counter() > cut)
                    && FrameCodec.readAlone(frame)
                            instanceof Decoded.Value<Tagged<Transaction>>(var tagged)) {
                replay.addShared(tagged.payload());
            }
        }
    }

    /// Passes over an update that was reissued or listed before.
    void pass(Tagged<Transaction> update) {
        replay.pass(update.payload());
    }

    /// Returns the last response.
    Response reissue(Tagged<Transaction> update, ReplicaId... since) {
        var response = ask(update, since);
        pass(update);
        return response;
    }

    private Response ask(Tagged<Transaction> update, ReplicaId... since) {
        var noted = new TreeSet<Integer>();
        while (true) {
            var response =
                    machine.ask(id ->
                            new Input.Reissue(
                                    id, update, List.of(since), dots, replay.keys(), noted));
            if (response instanceof Response.NotReissued(var why, var isFinal)) {
                if (isFinal) {
                    listed.add(update);
                    return response;
                }
                why.forEach((at, text) ->
                        notes.add(new Note(update.payload().effects().get(at), text)));
                assertThat(noted.addAll(why.keySet())).isTrue();
                continue;
            }
            if (response instanceof Response.Updated(_, ReissuedDots.Span span)) {
                dots.add(span);
            }
            return response;
        }
    }
}
