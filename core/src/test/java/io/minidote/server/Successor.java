package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Decoded;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.FrameCodec;
import io.minidote.execution.ArchiveReplay;
import io.minidote.execution.Parts;
import io.minidote.membership.ArchivedRuns;
import io.minidote.replica.Input;
import io.minidote.replica.ReissueResult;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.ArchivedKeys;
import io.minidote.transaction.Effect;
import io.minidote.transaction.ReissuedDots;
import io.minidote.transaction.Transaction;
import io.minidote.transaction.UnsentUpdate;
import java.util.ArrayList;
import java.util.List;

/// Reissues archived updates at a machine, as its node would.
final class Successor {

    record Note(Effect<?, ?, ?> effect, String text) {}

    final List<Tagged<Transaction>> listed = new ArrayList<>();
    final List<Note> notes = new ArrayList<>();
    final ReissuedDots dots = new ReissuedDots();
    int requests;

    private final Machine machine;
    private ArchivedKeys keys = new ArchivedKeys();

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
        keys = new ArchivedKeys();
        var replay = new ArchiveReplay(keys);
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
        new ArchiveReplay(keys).pass(update.payload(), update.time());
    }

    /// The keys and fields that the updates have created, since the last call.
    List<String> takeCreated() {
        return keys.takeCreated();
    }

    /// Returns the last response.
    Response reissue(Tagged<Transaction> update, ReplicaId... since) {
        return reissueAll(List.of(update), since);
    }

    /// The same for a batch.
    Response reissueAll(List<Tagged<Transaction>> updates, ReplicaId... since) {
        var left = new ArrayList<UnsentUpdate>();
        updates.forEach(it -> left.add(new UnsentUpdate(it, it.payload(), List.of(since))));
        while (true) {
            requests++;
            var response =
                    machine.ask(id -> new Input.Reissue(id, left, dots, keys, new ArchivedRuns()));
            if (!(response
                    instanceof Response.Updated(_, ReissueResult(var passed, var remarks)))) {
                return response;
            }
            assertThat(passed + remarks.size()).isPositive();
            remarks.forEach(this::store);
            left.subList(0, passed).clear();
            if (left.isEmpty()) {
                return response;
            }
        }
    }

    private void store(ReissueResult.Remark remark) {
        var update = remark.on().update();
        if (remark.isListed()) {
            listed.add(update);
        } else {
            remark.texts()
                    .forEach((at, text) -> {
                        assertThat(remark.on().isNoted(at)).isFalse();
                        notes.add(new Note(update.payload().effects().get(at), text));
                    });
        }
        remark.markStored();
    }

    /// Reissues an update that must not be listed.
    static void mustReissue(Machine machine, Tagged<Transaction> update, ReplicaId... since) {
        var successor = new Successor(machine);
        assertThat(successor.reissue(update, since)).isInstanceOf(Response.Updated.class);
        assertThat(successor.listed).isEmpty();
    }
}
