package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlyMap;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.Replacements.Operation;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.draft.Draft;
import io.minidote.crdt.json.AssignedPaths;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.crdt.pieces.Piece;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.state.Slot;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
            key.isResultDeleted = false;
            key.replacement = operation;
            var _ = request.keys.draft(key, Replacements.TYPE);
        }
    }

    /// Notes a further operation of the request on the key.
    void follow(DataType<?, ?, ?> type, Object operation) {
        if (type != Expiry.TYPE) {
            key.isResultDeleted =
                    type == Deletions.TYPE || type.reset().filter(operation::equals).isPresent();
        }
    }

    /// A result that the request has filtered down to nothing counts like an empty one. Only a
    /// deleted result is temporary.
    void noteEmptyResult() {
        key.isReplacedByNothing |=
                key.replacement instanceof Operation.Whole
                        && !key.isResultDeleted
                        && request.rules.types(key).isEmpty();
    }

    /// Lets the edits of long strings and documents win or lose with the request's assignments of
    /// them.
    void amend() {
        amendDocument();
        amendStrings(StringValue.TYPE);
        amendStrings(RecursiveResetMap.TYPE);
        amendStrings(GrowOnlyMap.TYPE);
    }

    /// One assignment of the result takes the place of all effects on an assigned value.
    private void amendDocument() {
        var draft = key.draft(JsonDocument.TYPE);
        if (draft == null
                || draft.size() < 2
                || !Capability.WHOLE_VALUES.isIn(request.level())
                || !request.mayBeOpposed(key)) {
            return;
        }
        if (!draft.has(JsonEffect::assignsRoot)) {
            amendPaths(draft);
            return;
        }
        var root = draft.view().root();
        if (root != null) {
            var whole = new JsonOperation.Assign(JsonPlace.ROOT, JsonText.of(root));
            var _ = request.keys.change(key, JsonDocument.TYPE, whole);
        }
    }

    private void amendPaths(Draft<JsonDocument, JsonOperation, JsonEffect> draft) {
        var keys = request.keys;
        var paths = new AssignedPaths();
        for (var placed : draft.effects()) {
            paths.add(placed.effect(), keys.apply(placed.offset()).dot());
        }
        var results = paths.results(draft.view().content());
        if (results.isPresent() && keys.next < keys.mostChanges) {
            draft.replace(paths::replaces, results.get(), keys.next++);
        }
    }

    @SuppressWarnings("unchecked") // each path begins at the object of this type
    private <S extends Crdt<S, O, E>, O, E> void amendStrings(DataType<S, O, E> type) {
        var draft = key.draft(type);
        if (draft == null
                || draft.size() < 2
                || !draft.has(ReplacementDraft::isEdit)
                || !Capability.TIMED_EDITS.isIn(request.level())
                || !request.mayBeOpposed(key)) {
            return;
        }
        var paths = new LinkedHashSet<List<Field<?, ?, ?>>>();
        for (var placed : draft.effects()) {
            if (isEdit(placed.effect())) {
                paths.add(path(Piece.root(type), placed.effect()));
            }
        }
        for (var path : paths) {
            if (stringAt(draft.view(), path).awaitsAmend(request.keys.apply(request.keys.next))) {
                var amend = Piece.along(path, new StringValue.Operation.Amend());
                var _ = request.keys.change(key, type, (O) amend.operation());
            }
        }
    }

    /// Null unless the effect changes one field of a map.
    private static Field.@Nullable Effect<?, ?, ?> inField(@Nullable Object effect) {
        return switch (effect) {
            case RecursiveResetMap.Effect.Update(var inner) -> inner;
            case Field.Effect<?, ?, ?> inner -> inner;
            case null, default -> null;
        };
    }

    private static boolean isEdit(@Nullable Object effect) {
        var inner = inField(effect);
        return inner == null ? effect instanceof StringValue.Effect.Edited : isEdit(inner.effect());
    }

    private static List<Field<?, ?, ?>> path(List<Field<?, ?, ?>> outer, @Nullable Object effect) {
        var inner = inField(effect);
        return inner == null ? outer : path(Piece.inside(outer, inner.field()), inner.effect());
    }

    private static StringValue stringAt(Crdt<?, ?, ?> root, List<Field<?, ?, ?>> path) {
        var object = root;
        for (var field : path.subList(1, path.size())) {
            object =
                    object instanceof GrowOnlyMap map
                            ? map.get(field)
                            : ((RecursiveResetMap) object).get(field);
        }
        return (StringValue) object;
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
        } else if (isBehind()) {
            // A new key has no time to live that it could keep.
            var isNew =
                    !key.seen.showsAny(request.rules.time)
                            || key.hasNewDocument
                                    && request.rules.types(key).equals(List.of(JsonDocument.TYPE));
            if (isNew) {
                // Its record drops the earlier ones, so their expired fields must not stay.
                request.rules.clearHidden(key);
            }
            effect = isNew ? Operation.WHOLE : Operation.RECORDED_DOCUMENT;
        }
        var _ = request.keys.change(key, Replacements.TYPE, effect);
    }

    /// Whether the request may lack a value for long. The replica of that value may then get the
    /// document in a state, or be this one. In both cases only a record removes the value.
    private boolean isBehind() {
        var marks = request.rules.marks;
        return request.view != null || marks != null && marks.test(key);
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
            resets.addAll(
                    Replacements.undo(new Field.Effect<>(new Field<>(Bytes.EMPTY, type), effect)));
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
