package io.minidote.node;

import io.minidote.base.Excerpt;
import io.minidote.node.Administration.Answer;
import io.minidote.reissue.LostCluster;
import io.minidote.reissue.Return;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Carries out `rejoin` at an edge: it joins a cluster that was restored from a backup of its own,
/// and reissues the writes that the backup lacks. Its methods block.
record Rejoining(Node node) {

    Answer run(List<String> words) {
        try {
            return rejoin(check(words));
        } catch (Refusal refusal) {
            return new Answer.Refused(refusal.why());
        } catch (IOException failed) {
            return new Answer.Refused("no rejoin: " + failed.getMessage());
        }
    }

    private LostCluster check(List<String> words) throws IOException {
        if (!node.isEdge()) {
            throw new Refusal("this node is a hub: run rejoin at each edge");
        }
        var given =
                LostCluster.parse(
                                words.size() == 2 ? words.getFirst() : "?",
                                words.size() == 2 ? words.getLast() : "?")
                        .orElseThrow(() ->
                                new Refusal(
                                        "rejoin takes the two clocks that minidote restore --edges has printed, not '%s'"
                                                .formatted(Excerpt.of(String.join(" ", words)))));
        var view = node.view();
        var known = view.clock().replicas();
        if (!Collections.disjoint(known, given.restored().replicas())) {
            throw new Refusal("this edge belongs to the restored cluster already");
        }
        if (Collections.disjoint(known, given.saved().replicas())) {
            throw new Refusal("the backup is not one of this edge's cluster");
        }
        var hub = node.uplink().flatMap(uplink -> uplink.hub());
        if (hub.isPresent()) {
            throw new Refusal(
                    "the hub %s of this edge's cluster runs: rejoin is for the loss of all hubs"
                            .formatted(hub.get().name()));
        }
        var archived = node.storage().setAside();
        if (!archived.isEmpty()
                && !node.storage().notesOn(archived.getLast()).list().contains(Return.NOTES)) {
            throw new Refusal(
                    "this edge has not repeated the writes in aside/ yet: give them up by moving that folder out of the data directory");
        }
        return new LostCluster(view.membership().completed(given.saved()), given.restored());
    }

    private Answer rejoin(LostCluster lost) throws IOException {
        var storage = node.storage();
        var before = storage.replica();
        // The new cluster can't tell which of their updates the backup has.
        storage.eraseArchives(storage.setAside());
        var notes = storage.prepareNotes();
        lost.write(notes);
        var response = new CompletableFuture<Response>();
        node.ask(response::complete, Input.Rejoin::new);
        if (!(response.join() instanceof Response.Left)) {
            LostCluster.delete(notes);
            return Administration.failed("rejoin", response.join());
        }
        return new Answer.Told(
                "%s joins the restored cluster, and repeats its writes that the backup lacks. status shows the progress, and %s the result"
                        .formatted(before.name(), notes.path(Return.NOTES)));
    }
}
