package io.minidote.sim.model;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.RecursiveResetMap.Operation;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.transaction.Effect;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Adds the operations of a client on one key to the model.
///
/// The content follows from these operations alone. The form of a life also depends on what is
/// stable at the replica. So lives are taken from the log, and must have the result that the
/// operations would have at one server.
final class Request {

    private final Execution execution;
    private final Commit commit;
    private final Place key;
    private final Removals removals;

    /// The end of each life after the operations so far.
    private final Map<Place, Long> ends = new LinkedHashMap<>();

    /// The places whose life the client has chosen.
    private final Set<Place> given = new LinkedHashSet<>();

    private final Reader reader;
    private boolean hasChangedContent;

    Request(Execution execution, Commit commit, Place key, Removals removals) {
        this.execution = execution;
        this.commit = commit;
        this.key = key;
        this.removals = removals;
        reader = new Reader(commit.past, execution.now(), ends);
    }

    /// @param logged the effects of its transaction on the key
    void add(List<Execution.Step> steps, List<Effect<?, ?, ?>> logged) {
        var first = steps.getFirst();
        var end = reader.end(key);
        var isOver = isOver(first, end);
        if (isOver && !logged.isEmpty()) {
            expire(key, end);
        }
        var isKnown = begin(key, isOver || end <= execution.now());
        // A step without an effect may still undo an earlier one of this request.
        var changed = new LinkedHashSet<Key<?, ?, ?>>();
        for (var step : steps) {
            if (step.effect() != null) {
                changed.add(step.key());
            }
            if (step.key().type() != Replacements.TYPE
                    && (!isOver || changed.contains(step.key()))) {
                isKnown &= add(step);
            }
        }
        addLogged(logged);
        if (Capability.WHOLE_VALUES.isIn(execution.level()) && !first.isStrong()) {
            addWholeValue(steps, logged);
        }
        given.forEach(place -> removals.extended(commit, place));
        if (!isKnown) {
            ends.remove(key);
        }
        if (!(isOver && logged.isEmpty()) && hasSeenAll()) {
            ends.forEach((place, expected) -> judgeLife(place, expected, first.isStrong()));
        }
    }

    /// An interactive transaction can't undo its replacement if its replica has changed the key
    /// meanwhile. Only its log tells whether the replica saw such a change.
    private void addWholeValue(List<Execution.Step> steps, List<Effect<?, ?, ?>> logged) {
        var effects = logged.stream().<Object>map(Effect::effect).toList();
        if (steps.stream().anyMatch(it -> it.operation() instanceof Replacements.Operation.Whole)) {
            key.wholeValues.replaced(
                    commit,
                    !execution.isInteractive() || !effects.contains(Replacements.Operation.WHOLE),
                    key.types().stream()
                            .filter(it -> reader.has(key, it, Expected::mustExist))
                            .toList()
                            .equals(List.of(JsonDocument.TYPE)));
        } else if (steps.stream()
                .anyMatch(it -> it.operation() instanceof Replacements.Operation.Document)) {
            key.wholeValues.savedDocument(commit, execution.now(), effects);
        }
        var changes = effects.stream().filter(JsonEffect.class::isInstance).toList();
        if (changes.size() > 1
                && changes.stream().anyMatch(it -> ((JsonEffect) it).assignsRoot())
                && reader.has(key, JsonDocument.TYPE, Expected::mustExist)
                && !removals.isUnopposed(commit)) {
            throw mismatch(key, "%s has updates that would outlast its document", commit);
        }
        if (!steps.getFirst().sawContent()
                && hasChangedContent
                && !execution.isInteractive()
                && steps.stream()
                        .noneMatch(it -> it.operation() instanceof StringValue.Operation.Assign)
                && key.types().stream()
                        .anyMatch(it ->
                                key.expires(it) && reader.has(key, it, Expected::mustExist))) {
            key.wholeValues.created(commit, execution.now());
        }
    }

    /// Whether the key had expired for the client. An interactive transaction also goes by the time
    /// of its view, and by later extensions. A replica spares a strong key that it adds to.
    private boolean isOver(Execution.Step first, long end) {
        var hasEnded = end <= execution.now();
        if (first.sawContent()) {
            if (hasEnded && !execution.isInteractive() && !first.isStrong()) {
                throw mismatch(key, "%s has seen content that expired at %d", commit, end);
            }
            return false;
        }
        if (hasEnded
                || key.types().stream()
                        .noneMatch(it ->
                                key.expires(it) && reader.has(key, it, Expected::mustExist))) {
            return hasEnded;
        }
        if (!execution.isInteractive() || end == Lives.NEVER) {
            throw mismatch(
                    key, "%s has seen no content, although that has %s", commit, Lives.text(end));
        }
        return true;
    }

    /// A write to an expired place removes its content first.
    private void expire(Place place, long end) {
        removals.expires(commit, place, end);
        var from = commit.changes.size();
        place.types().stream().filter(place::expires).forEach(type -> place.reset(type, commit));
        commit.expiries.set(from, commit.changes.size());
    }

    /// Content that is new has no life.
    ///
    /// @return whether it is certain that the content is new, or that it is not
    private boolean begin(Place place, boolean isOver) {
        if (!ends.containsKey(place)) {
            ends.put(place, isOver ? Lives.NEVER : reader.end(place));
            return dropLifeIfEmpty(place);
        }
        return true;
    }

    private boolean dropLifeIfEmpty(Place place) {
        var isEndless = reader.end(place) == Lives.NEVER;
        if (isEndless && !given.contains(place) || reader.hasContent(place, Expected::mustExist)) {
            return true;
        }
        var isCertain = isEndless || !reader.hasContent(place, Expected::mayExist);
        dropLife(place);
        return isCertain;
    }

    private void dropLife(Place place) {
        ends.put(place, Lives.NEVER);
        given.remove(place);
    }

    private boolean add(Execution.Step step) {
        add(key, step.key().type(), step.operation(), step.effect(), step);
        if (step.key().type() == Expiry.TYPE) {
            return true;
        }
        hasChangedContent |= step.effect() != null;
        return !hasChangedContent || dropLifeIfEmpty(key);
    }

    private void add(
            Place place,
            DataType<?, ?, ?> type,
            Object operation,
            @Nullable Object effect,
            Execution.Step step) {
        var change = Fields.changeIn(operation);
        if (change != null) {
            var field = place.field(type, change.field().key());
            var inner = Objects.requireNonNull(change.operation());
            addInField(field, change.field().type(), inner, Fields.effectIn(effect), step);
        } else if (operation instanceof Operation ofMap) {
            addToMap(place, ofMap, step);
        } else if (type == Expiry.TYPE) {
            dropLife(place);
            Lives.given(operation)
                    .ifPresent(end -> {
                        ends.put(place, end);
                        given.add(place);
                    });
        } else if (Meanings.isObserved(type)) {
            addObserved(place, type, operation, step);
        } else {
            var decided =
                    Meanings.decided(operation, effect, commit, () -> reader.history(place, type));
            place.add(type, commit.update(decided, null));
            if (type == Deletions.TYPE) {
                dropLives(place);
            }
        }
    }

    /// A deletion takes all lives at a place and in its fields.
    private void dropLives(Place place) {
        ends.keySet().removeIf(other -> place.equals(other.key()));
        dropLife(place);
    }

    private void addInField(
            Place field,
            DataType<?, ?, ?> type,
            Object operation,
            @Nullable Object effect,
            Execution.Step step) {
        if (!field.expires(type)) {
            add(field, type, operation, effect, step);
            return;
        }
        begin(field, false);
        if (reader.hasEnded(field)) {
            if (step.effect() == null) {
                return;
            }
            expire(field, reader.end(field));
            dropLife(field);
        }
        add(field, type, operation, effect, step);
        dropLifeIfEmpty(field);
    }

    private void addToMap(Place place, Operation operation, Execution.Step step) {
        var type = RecursiveResetMap.TYPE;
        switch (operation) {
            case Operation.Assign(var strings) -> {
                for (var each : strings) {
                    var assign = new StringValue.Operation.Assign(each.getValue());
                    addInField(
                            place.field(type, each.getKey()), StringValue.TYPE, assign, null, step);
                }
            }
            case Operation.Remove(var fields) ->
                    fields.forEach(each -> remove(place.field(type, each.key()), each.type()));
            case Operation.Delete(var names) -> {
                for (var name : names) {
                    add(
                            place.field(type, name),
                            Deletions.TYPE,
                            Deletions.Operation.DELETE,
                            null,
                            step);
                }
            }
            case Operation.Reset() -> {
                // A map of only expired strings does not exist, so its reset changes nothing.
                if (step.effect() != null || reader.has(place, type, Expected::mustExist)) {
                    place.reset(type, commit);
                    place.fields(type).values().stream()
                            .filter(field ->
                                    !field.updates(Expiry.TYPE).isEmpty()
                                            || ends.containsKey(field))
                            .forEach(this::dropLife);
                }
            }
            case Operation.Update _, Operation.ResetWithLives _, Operation.Leave _ ->
                    throw new IllegalArgumentException("the model lacks " + operation);
        }
    }

    private void remove(Place field, DataType<?, ?, ?> type) {
        if (!field.expires(type)) {
            field.reset(type, commit);
        } else if (!reader.hasEnded(field)) {
            if (type != Expiry.TYPE) {
                field.reset(type, commit);
            }
            dropLife(field);
        }
    }

    /// The value that the client saw must be right, and the operation must change it as at one
    /// server.
    @SuppressWarnings("unchecked") // the value of a list is a list of bytes
    private void addObserved(
            Place place, DataType<?, ?, ?> type, Object operation, Execution.Step step) {
        var before = Objects.requireNonNull(step.before());
        var after = Objects.requireNonNull(step.after());
        var expected = reader.value(place, type);
        if (!expected.allows().test(before)) {
            throw new Mismatch(
                    "%s has read the %s at %s%n  expected: %s%n  found:    %s%n%s",
                    commit,
                    type.name(),
                    place,
                    Reader.brief(expected.value()),
                    Reader.brief(before),
                    reader.describe(place, type));
        }
        if (operation instanceof Sequence.Operation ofList
                && Lists.refuses((List<Bytes>) before, ofList)) {
            throw new Mismatch(
                    "%s has accepted %s, but the list at %s lacks that index: %s",
                    commit, Reader.brief(operation), place, Reader.brief(before));
        }
        var isList = operation instanceof Sequence.Operation;
        var right =
                isList
                        ? Lists.after((List<Bytes>) before, (Sequence.Operation) operation)
                        : Documents.after(
                                Documents.tree((Bytes) before), (JsonOperation) operation);
        if (!Objects.equals(right, isList ? after : Documents.tree((Bytes) after))) {
            throw new Mismatch(
                    "%s has changed the %s at %s by %s%n  before:   %s%n  expected: %s%n  found:    %s",
                    commit,
                    type.name(),
                    place,
                    Reader.brief(operation),
                    Reader.brief(before),
                    Reader.brief(right),
                    Reader.brief(after));
        }
        place.add(
                type,
                commit.update(
                        isList
                                ? Lists.difference(
                                        (Sequence.Operation) operation, (List<Bytes>) before)
                                : operation,
                        after));
    }

    // --- lives

    /// Adds the lives, and the effects on documents.
    private void addLogged(List<Effect<?, ?, ?>> logged) {
        var lives = new LinkedHashMap<Place, List<Object>>();
        for (var effect : logged) {
            if (effect.key().type() == Expiry.TYPE
                    || effect.key().type() == JsonDocument.TYPE
                    || Fields.isMap(effect.key().type())) {
                Effects.read(
                        key,
                        effect,
                        commit.first,
                        (place, type, operation) -> {
                            if (type == Expiry.TYPE) {
                                var own = lives.computeIfAbsent(place, _ -> new ArrayList<>());
                                if (!(operation instanceof Expiry.Operation.Begin)) {
                                    own.removeIf(it -> !(it instanceof Expiry.Operation.Begin));
                                }
                                own.add(operation);
                            } else if (type == Deletions.TYPE) {
                                lives.remove(place);
                            } else if (type == JsonDocument.TYPE) {
                                place.add(type, commit.update(operation, null));
                            }
                        });
            }
        }
        lives.forEach((place, own) ->
                own.forEach(life -> place.add(Expiry.TYPE, commit.update(life, null))));
    }

    /// An interactive transaction that lacks changes of its key also decides by these.
    private boolean hasSeenAll() {
        var unseen = (BitSet) commit.delivered.clone();
        unseen.andNot(commit.past);
        return !unseen.intersects(key.commits);
    }

    private void judgeLife(Place place, long expected, boolean isStrong) {
        if (!place.expires(StringValue.TYPE)) {
            return;
        }
        var after = new Reader(commit.past, execution.now());
        var end = after.end(place);
        if (end != expected && after.hasContent(place, Expected::mustExist)) {
            throw mismatch(
                    place,
                    "%s must leave %s, but has left %s",
                    commit,
                    Lives.text(expected),
                    Lives.text(end));
        }
        judgeForm(place, after, isStrong);
    }

    /// A life must have the form that concurrent updates need.
    private void judgeForm(Place place, Reader after, boolean isStrong) {
        var own =
                after.history(place, Expiry.TYPE).where(it -> it.commit().number == commit.number);
        var isOlder =
                after.assignment(place)
                        .filter(it ->
                                it.time().compareTo(commit.time) >= 0
                                        && !it.commit().equals(commit));
        if (given.contains(place)
                && isOlder.isEmpty()
                && after.hasContent(place, Expected::mustExist)
                && own.of(Expiry.Operation.Give.class).isEmpty()) {
            throw mismatch(place, "%s gives a life that would also end a newer value", commit);
        }
        var before = new Reader(commit.before(), execution.now());
        var end = before.end(place);
        if (end != Lives.NEVER
                && end > execution.now()
                && end != after.end(place)
                && !isStrong
                && !given.contains(place)
                && !removals.isUnopposed(commit)
                && !after.history(place, Expiry.TYPE).isEmpty()
                && !before.hasEnded(key)
                && before.hasContent(place, Expected::mustExist)
                && !after.hasContent(place, Expected::mayExist)) {
            throw mismatch(
                    place,
                    "%s removes all content, and does not leave its life to concurrent updates",
                    commit);
        }
    }

    private Mismatch mismatch(Place place, String message, Object... values) {
        return new Mismatch(
                "at %s, %s%n%s",
                place, message.formatted(values), reader.describe(place, Expiry.TYPE));
    }
}
