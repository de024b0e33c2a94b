package io.minidote.search.service;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.node.Node;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import io.minidote.search.index.KeyDocument;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.SearchException;
import io.minidote.state.StoredIndex;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Lets the other shards check an edit, applies it at this shard, and then at the others. A
/// repetition completes an edit that has reached only some of them.
record IndexEdits(Node node, Calls calls) {

    static final String REPAIR = "drop it by FT.DROPINDEX without DD, and create it again";

    /// @throws SearchException if it was refused, if no shard needed it, or if a shard has failed
    VectorClock everywhere(
            IndexEdit edit, SearchCaller caller, IndexEdit.Author author, SearchBudget budget) {
        var stored = published();
        var present = edit.find(stored, edit.name());
        var sender =
                new ShardMessage.Sender(
                        caller, present.map(index -> index.definition().words()).orElse(List.of()));
        present.ifPresent(edit::requireKnownKeys);
        if (!calls.otherShards().isEmpty() && present.filter(edit::contradicts).isEmpty()) {
            edit.requireRights(stored, author);
            checkOthers(new ShardMessage.Change(edit, true, sender), budget);
        }
        var clock = node.view().clock();
        SearchException needless = null;
        try {
            clock = here(edit, stored, author);
        } catch (SearchException refused) {
            if (!mayBeRepetition(edit, refused, author)) {
                throw refused;
            }
            needless = refused;
        }
        for (var reply : calls.askOthers(new ShardMessage.Change(edit, false, sender))) {
            try {
                var _ = ShardMessage.page(Calls.join(reply), budget);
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

    /// An unreachable shard prevents only the deletion of keys. It checks other edits when they
    /// reach it.
    private void checkOthers(ShardMessage.Change check, SearchBudget budget) {
        var deletes = check.edit().kind() == IndexEdit.Kind.DROP_WITH_KEYS;
        for (var reply : calls.askOthers(check)) {
            try {
                var _ = ShardMessage.page(Calls.join(reply), budget);
            } catch (SearchException refused) {
                if (deletes || refused.reason() != SearchException.Reason.NOT_READY) {
                    throw refused;
                }
            }
        }
    }

    /// Checks or applies the edit of another shard's client.
    void answer(ShardMessage.Change change, IndexEdit.Author author) {
        var edit = change.edit();
        var stored = published();
        var difference =
                edit.find(stored, edit.name()).flatMap(present -> difference(change, present));
        try {
            edit.requireRights(stored, author);
        } catch (SearchException denied) {
            throw new SearchException(
                    denied.reason(),
                    denied.getMessage()
                            + " at each shard"
                            + difference.map(text -> "; " + text).orElse(""));
        }
        if (difference.isPresent()) {
            throw new SearchException(SearchException.Reason.INVALID, difference.get());
        }
        edit.find(stored, edit.name()).ifPresent(edit::requireKnownKeys);
        if (!change.isCheck()) {
            var _ = here(edit, stored, author);
        }
    }

    /// A plain drop accepts any definition, because it is the repair.
    private Optional<String> difference(ShardMessage.Change change, IndexEdit.Target present) {
        var edit = change.edit();
        var own = present.definition();
        if (edit.contradicts(present)) {
            return Optional.of(
                    edit.kind() == IndexEdit.Kind.CREATE
                            ? calls.difference(edit.name(), own.words(), edit.words())
                                    + "; "
                                    + REPAIR
                            : calls.difference(
                                            edit.name(),
                                            List.of(present.place().name()),
                                            edit.words())
                                    + "; move the alias by FT.ALIASUPDATE");
        }
        var other = change.sender().definition();
        return edit.kind() == IndexEdit.Kind.DROP_WITH_KEYS
                        && !other.isEmpty()
                        && Definition.parse(other).hash() != own.hash()
                ? Optional.of(calls.difference(edit.name(), own.words(), other) + "; " + REPAIR)
                : Optional.empty();
    }

    private boolean mayBeRepetition(
            IndexEdit edit, SearchException refused, IndexEdit.Author author) {
        return refused.reason() == edit.reasonOfRepetition()
                && switch (edit.kind()) {
                    case CREATE, ADD_ALIAS, UPDATE_ALIAS ->
                            edit.find(published(), edit.name())
                                    .filter(index -> !edit.contradicts(index))
                                    .isPresent();
                    case ALTER -> true;
                    // The prefixes are no longer known here.
                    case DROP, DROP_WITH_KEYS, DELETE_ALIAS -> author.mayWrite(Bytes.EMPTY);
                };
    }

    /// Reads each definition once, so that a check and the deletion of keys use the same one.
    private IndexEdit.Registers published() {
        var seen = new HashMap<StoredIndex, LastWriterWinsRegister>();
        return place -> seen.computeIfAbsent(place, _ -> node.view().read(place.key()));
    }

    /// @param checked the definitions that were compared with those of other shards
    private VectorClock here(IndexEdit edit, IndexEdit.Registers checked, IndexEdit.Author author) {
        if (edit.kind() == IndexEdit.Kind.DROP_WITH_KEYS) {
            edit.requireRights(checked, author);
            edit.find(checked, edit.name())
                    .ifPresent(index -> deleteDocuments(edit.bucket(), index.definition(), author));
            return here(
                    new IndexEdit(IndexEdit.Kind.DROP, edit.bucket(), edit.name(), edit.words()),
                    checked,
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
                                                KeyDocument.isIndexed(
                                                        writing, bucket, key, definition))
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
