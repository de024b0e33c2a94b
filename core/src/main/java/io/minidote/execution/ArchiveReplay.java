package io.minidote.execution;

import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.state.ArchivedKeys;
import io.minidote.state.Location;
import io.minidote.state.Objects;
import io.minidote.transaction.Transaction;

/// Fills [ArchivedKeys] from an archive, in four steps: [#expect] with all unsent updates,
/// [#addSaved] with a snapshot, [#addShared] with the log after it, and [#pass] after each unsent
/// update has been reissued or listed.
public final class ArchiveReplay {

    private final ArchivedKeys keys;

    public ArchiveReplay(ArchivedKeys keys) {
        this.keys = keys;
    }

    public void expect(Transaction unsent) {
        keys.addUnsentChanges(unsent.effects().size());
        NamedChange.forEach(unsent, change -> keys.expect(change.name()));
    }

    /// @param clock that of the snapshot, which may have unsent updates
    /// @param shared its other events
    public <S extends Crdt<S, O, E>, O, E> void addSaved(
            Objects.Entry<S, O, E> object, VectorClock clock, VectorClock shared) {
        var location = Location.of(object.key());
        if (!keys.isExpected(NewNames.name(location))) {
            return;
        }
        addSaved(NewNames.name(location), object.key().type(), object.state(), clock, shared);
        if (object.state() instanceof RecursiveResetMap map) {
            for (var field : map.unsortedNames()) {
                var name = NewNames.field(location, field.key());
                if (keys.isExpected(name) && map.get(field) instanceof Expiry life) {
                    addSaved(name, Expiry.TYPE, life, clock, shared);
                } else if (keys.isExpected(name) && map.get(field) instanceof StringValue string) {
                    addSaved(name, StringValue.TYPE, string, clock, shared);
                }
            }
        }
    }

    /// A snapshot with unsent updates can't tell whether the cluster had a part of a total.
    private <S extends Crdt<S, O, E>, O, E> void addSaved(
            long name, DataType<S, O, E> type, S state, VectorClock clock, VectorClock shared) {
        if (state instanceof Expiry life) {
            if (life.exists() && life.isStable(shared)) {
                keys.live(name, life.due());
                keys.share(name);
            }
        } else if (state.exists()
                && (shared.covers(clock)
                        || ConcurrentRemovals.hasContentOf(shared, type, state, clock)
                                .orElse(true))) {
            keys.share(name);
        }
    }

    /// A removal does not undo a share, because a concurrent update may have survived it.
    public void addShared(Transaction shared) {
        NamedChange.forEach(
                shared,
                change -> {
                    if (keys.isExpected(change.name())) {
                        follow(change);
                        if (!change.removes()) {
                            keys.share(change.name());
                        }
                    }
                });
    }

    /// @param time that of the update
    public void pass(Transaction unsent, HybridTime time) {
        keys.addUnsentChanges(-unsent.effects().size());
        NamedChange.forEach(
                unsent,
                change -> {
                    if (creates(change, time)) {
                        keys.addCreated(change.toText());
                    }
                    keys.pass(change.name());
                    follow(change);
                });
    }

    /// A new key stands for its fields.
    private boolean creates(NamedChange change, HybridTime time) {
        var name = change.name();
        var until = keys.until(change.key(), name).orElse(Long.MAX_VALUE);
        return keys.isExpected(name)
                && !(keys.isShared(name) && until > time.millis())
                && (change.field().isEmpty() || keys.isShared(change.key()));
    }

    private void follow(NamedChange change) {
        if (change.changesLife()) {
            keys.live(change.name(), change.until());
        }
        if (change.field().isEmpty() && change.type() == Deletions.TYPE
                || change.effect() instanceof RecursiveResetMap.Effect.ClearWithLives) {
            keys.clearFields(change.key());
        }
    }
}
