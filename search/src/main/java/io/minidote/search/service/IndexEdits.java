package io.minidote.search.service;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.node.Node;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import io.minidote.search.query.Effort;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Source;
import io.minidote.state.StoredIndex;
import java.util.ArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Applies an edit at this shard, and then at the others. A repetition completes an edit that has
/// reached only some of them.
record IndexEdits(Node node, Calls calls) {

    /// @throws SearchException if it was refused, if no shard needed it, or if a shard has failed
    VectorClock everywhere(IndexEdit edit, IndexEdit.Author author, Effort effort) {
        var clock = node.view().clock();
        SearchException needless = null;
        try {
            clock = here(edit, author);
        } catch (SearchException refused) {
            if (!mayBeRepetition(edit, refused, author)) {
                throw refused;
            }
            needless = refused;
        }
        for (var reply : calls.askOthers(new ShardMessage.Change(edit))) {
            try {
                var _ = ShardMessage.page(Calls.join(reply), effort);
                needless = null;
            } catch (SearchException refused) {
                if (refused.reason() != edit.reasonOfRepetition()) {
                    throw refused;
                }
            }
        }
        if (needless != null) {
            throw needless;
        }
        return clock;
    }

    private boolean mayBeRepetition(
            IndexEdit edit, SearchException refused, IndexEdit.Author author) {
        var present = edit.find(this::published, edit.name());
        return refused.reason() == edit.reasonOfRepetition()
                && switch (edit.kind()) {
                    case CREATE ->
                            present.filter(index ->
                                            index.definition().hash()
                                                    == Definition.parse(edit.words()).hash())
                                    .isPresent();
                    case ADD_ALIAS, UPDATE_ALIAS ->
                            present.filter(index -> edit.words().contains(index.place().name()))
                                    .isPresent();
                    case ALTER -> true;
                    // The prefixes are no longer known here.
                    case DROP, DROP_WITH_KEYS, DELETE_ALIAS -> author.mayWrite(Bytes.EMPTY);
                };
    }

    private LastWriterWinsRegister published(StoredIndex place) {
        return node.view().read(place.key());
    }

    VectorClock here(IndexEdit edit, IndexEdit.Author author) {
        if (edit.kind() == IndexEdit.Kind.DROP_WITH_KEYS) {
            deleteDocuments(
                    edit.bucket(),
                    edit.target(this::published, edit.name(), author).definition(),
                    author);
            return here(
                    new IndexEdit(IndexEdit.Kind.DROP, edit.bucket(), edit.name(), edit.words()),
                    author);
        }
        return update(writing -> edit.apply(writing, author));
    }

    /// In parts, between which the writer serves other clients.
    private void deleteDocuments(Bytes bucket, Definition definition, IndexEdit.Author author) {
        var place = 0L;
        do {
            var keys = new ArrayList<Bytes>();
            var view = node.view();
            place = IndexEdit.documents(view.bucket(bucket), definition, place, keys);
            for (var part :
                    keys.stream()
                            .collect(
                                    Collectors.groupingBy(key -> view.strong().covers(bucket, key)))
                            .values()) {
                var _ =
                        update(writing ->
                                part.stream()
                                        .filter(key ->
                                                Source.isShown(
                                                        definition, writing.types(bucket, key)))
                                        .forEach(key -> author.delete(writing, bucket, key)));
            }
        } while (place != 0);
    }

    private VectorClock update(Consumer<Writing> change) {
        var updated =
                calls.update(writing -> {
                    try {
                        change.accept(writing);
                        return new Intent.Outcome.Done(true);
                    } catch (SearchException refused) {
                        return new Intent.Outcome.Done(refused);
                    }
                });
        if (updated.result() instanceof SearchException refused) {
            throw refused;
        }
        return updated.clock();
    }
}
