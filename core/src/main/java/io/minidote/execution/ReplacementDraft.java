package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Field;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.Replacements.Operation;
import io.minidote.crdt.StringValue;
import io.minidote.state.Slot;
import java.util.ArrayList;
import java.util.List;

/// Writes the record of a request that replaces the whole value of a key: see [Replacements].
///
/// The record is the request's last effect on the key. So all that the request has written there
/// wins or loses together.
record ReplacementDraft(TransactionBuilder request, OpenKey key) {

    /// Takes an operation of the request. It needs no record if no update can be concurrent.
    void declare(Operation operation) {
        if (!Capability.WHOLE_VALUES.isIn(request.level()) || !request.mayBeOpposed(key)) {
            return;
        }
        if (operation instanceof Operation.Clear) {
            request.rules.clearHidden(key);
        } else if (operation instanceof Operation.Whole || key.replacement == null) {
            key.isReplacedByNothing = request.rules.types(key).isEmpty();
            key.replacement = operation;
            var _ = request.keys.draft(key, Replacements.TYPE);
        }
    }

    /// Lets the edits of a long string win or lose with the request's assignment of it.
    void amendString() {
        var draft = key.draft(StringValue.TYPE);
        if (draft != null
                && draft.size() > 1
                && draft.has(StringValue.Effect.Edited.class::isInstance)
                && draft.has(effect ->
                        effect instanceof StringValue.Effect.Assign it && it.bytes().length() > 0)
                && draft.view().length() > StringValue.LONGEST_AMENDED
                && request.mayBeOpposed(key)) {
            var _ = request.keys.change(key, StringValue.TYPE, new StringValue.Operation.Amend());
        }
    }

    /// Follows all other changes of the key.
    void end(Operation operation) {
        if (!key.isReplacedByNothing && request.rules.types(key).isEmpty()) {
            return; // it has deleted a temporary result
        }
        var effect = operation;
        if (operation instanceof Operation.Whole) {
            var types = request.rules.types(key);
            if (types.equals(List.of(StringValue.TYPE))) {
                return; // it is an assignment already
            }
            effect = new Operation.Whole(lacksOwnUpdates() ? List.of() : resets(types));
        }
        var _ = request.keys.change(key, Replacements.TYPE, effect);
        if (operation instanceof Operation.Document && createsWhileBehind()) {
            var _ = request.keys.change(key, Replacements.TYPE, Operation.WHOLE);
        }
    }

    /// Such a document may reach others in a state, where only a record removes older values. One
    /// that replaces a document gets none: it keeps a concurrent time to live.
    private boolean createsWhileBehind() {
        var marks = request.rules.marks;
        return marks != null && marks.test(key) && !key.seen.showsAny(request.rules.time);
    }

    private List<Field.Effect<?, ?, ?>> resets(List<DataType<?, ?, ?>> types) {
        var resets = new ArrayList<Field.Effect<?, ?, ?>>(1);
        for (var type : types) {
            if (type == RecursiveResetMap.TYPE) {
                add(
                        RecursiveResetMap.TYPE,
                        new RecursiveResetMap.Operation.ResetWithLives(),
                        resets);
            } else if (Slot.expires(type)) {
                add(type, resets);
            }
        }
        return resets;
    }

    private <S extends Crdt<S, O, E>, O, E> void add(
            DataType<S, O, E> type, List<Field.Effect<?, ?, ?>> resets) {
        add(type, type.reset().orElseThrow(), resets);
    }

    private <S extends Crdt<S, O, E>, O, E> void add(
            DataType<S, O, E> type, O reset, List<Field.Effect<?, ?, ?>> resets) {
        var self = request.start().dot().replica();
        if (key.view(type).prepare(reset, self, request.level())
                instanceof Prepared.Effect<E>(var effect)) {
            Replacements.undo(new Field.Effect<>(new Field<>(Bytes.EMPTY, type), effect))
                    .ifPresent(resets::add);
        }
    }

    /// Whether its replica may have changed the key since an interactive transaction began. The
    /// resets would take these updates along.
    private boolean lacksOwnUpdates() {
        var start = request.start();
        if (start.seen().get(start.dot().replica()) >= start.first().counter() - 1) {
            return false;
        }
        for (var type : key.newest.expiring()) {
            if (!key.newest.get(type).equals(key.seen.get(type))) {
                return true;
            }
        }
        return false;
    }
}
