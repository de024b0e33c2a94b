package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.TreeEditor;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.entries.EntryMap;
import io.minidote.crdt.entries.EntryReader;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Changes objects of [Fields], with their counts and their expiry index.
///
/// The changes of one name must follow each other. Only a string and its expiry may change twice.
final class FieldEditor {

    private final Fields base;
    private final EntryMap.Editor<Field<?, ?, ?>, Crdt<?, ?, ?>> objects;
    private int shown;
    private int strings;
    private @Nullable TreeEditor dues;

    /// The name of the latest change, with its string and its expiry if these have changed.
    private @Nullable Bytes name;

    private @Nullable StringValue string;
    private @Nullable Expiry expiry;

    FieldEditor(Fields base) {
        this.base = base;
        objects = base.objects().edit();
        shown = base.shown();
        strings = base.strings();
    }

    /// @param batch in any order; it is sorted
    static Fields change(
            Fields fields, List<EntryMap.Merged<Field<?, ?, ?>, Crdt<?, ?, ?>>> batch) {
        batch.sort((one, another) -> one.key().compareTo(another.key()));
        var editor = new FieldEditor(fields);
        batch.forEach(each -> editor.put(each.key(), each.before(), each.after()));
        return editor.build();
    }

    private StringValue string(Bytes of) {
        return string != null && Objects.equals(of, name) ? string : base.string(of);
    }

    private Expiry expiry(Bytes of) {
        return expiry != null && Objects.equals(of, name) ? expiry : base.lives(of);
    }

    <S extends Crdt<S, O, E>, O, E> void apply(Field.Effect<S, O, E> effect, Stamp stamp) {
        var field = effect.field();
        if (field.type() == Deletions.TYPE) {
            removeString(field.key());
        }
        if (!base.isDeleted(field, stamp)) {
            var before = base.get(field);
            put(field, before, before.apply(effect.effect(), stamp));
        }
    }

    /// The same for the only effect on a field. Most add, replace or remove a plain string, and
    /// change only its bytes.
    void applyOnly(Field.Effect<?, ?, ?> effect, Stamp stamp) {
        var hasNoLives = dues == null && base.dues().isEmpty();
        if (!hasNoLives || !applyToBytes(effect.field(), effect.effect(), stamp)) {
            apply(effect, stamp);
        }
    }

    /// @return false, without a change, if the effect needs the string as an object
    private boolean applyToBytes(Field<?, ?, ?> field, Object effect, Stamp stamp) {
        int more;
        if (effect instanceof StringValue.Effect.Assign(var bytes, var seen, _)
                && seen.isEmpty()
                && !base.isDeleted(field, stamp)) {
            if (objects.overwrite(field, bytes, stamp)) {
                more = 0;
            } else if (objects.add(field, bytes, stamp)) {
                more = 1;
            } else {
                return false;
            }
        } else if (effect instanceof StringValue.Effect.Reset(var seen)
                && seen.isEmpty()
                && !base.isDeleted(field, stamp)
                && objects.remove(field, stamp)) {
            more = -1;
        } else {
            return false;
        }
        turnTo(field.key());
        string = more < 0 ? StringValue.EMPTY : null; // its expiry may follow a reset
        shown += more;
        strings += more;
        return true;
    }

    /// Removes a string and its expiry, with all their metadata.
    void removeString(Bytes of) {
        put(new Field<>(of, StringValue.TYPE), string(of), StringValue.EMPTY);
        put(new Field<>(of, Expiry.TYPE), expiry(of), Expiry.EMPTY);
    }

    void put(Field<?, ?, ?> field, Crdt<?, ?, ?> before, Crdt<?, ?, ?> after) {
        if (after == before) {
            return;
        }
        objects.put(field, before, after);
        count(field, before, after);
    }

    private void turnTo(Bytes key) {
        if (!Objects.equals(key, name)) {
            name = key;
            string = null;
            expiry = null;
        }
    }

    private void count(Field<?, ?, ?> field, Crdt<?, ?, ?> before, Crdt<?, ?, ?> after) {
        var key = field.key();
        turnTo(key);
        if (before instanceof Expiry old && after instanceof Expiry young) {
            var beside = string(key);
            moveDue(key, Fields.due(old, beside), Fields.due(young, beside));
            expiry = young;
            return;
        }
        var more = (after.exists() ? 1 : 0) - (before.exists() ? 1 : 0);
        shown += more;
        if (before instanceof StringValue old && after instanceof StringValue young) {
            var lives = expiry(key);
            moveDue(key, Fields.due(lives, old), Fields.due(lives, young));
            strings += more;
            string = young;
        }
    }

    private void moveDue(Bytes field, OptionalLong before, OptionalLong after) {
        if (before.equals(after)) {
            return;
        }
        if (dues == null) {
            dues = base.dues().dues().edit();
        }
        if (before.isPresent()) {
            dues.remove(before.getAsLong(), field);
        }
        if (after.isPresent()) {
            dues.put(after.getAsLong(), field, Bytes.EMPTY);
        }
    }

    Fields build() {
        return name == null ? base : with(objects.build());
    }

    static Fields read(EntryReader<Field<?, ?, ?>, Crdt<?, ?, ?>> reader) {
        var all = new FieldEditor(Fields.NONE);
        var objects =
                reader.read(
                        Fields.NONE.objects(),
                        (field, object) -> all.count(field, field.type().empty(), object));

        return all.with(objects);
    }

    private Fields with(EntryMap<Field<?, ?, ?>, Crdt<?, ?, ?>> changed) {
        if (changed.size() == 0) {
            return Fields.NONE;
        }
        return new Fields(
                changed,
                shown,
                strings,
                dues == null ? base.dues() : base.dues().with(dues.build()));
    }
}
