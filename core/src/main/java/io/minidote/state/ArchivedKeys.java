package io.minidote.state;

import io.minidote.base.LongSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/// The state that a forgotten replica had at the keys and fields of its unsent updates. The cluster
/// keeps no trace of a stable removal, so only a comparison with this state shows one.
///
/// Keys and fields are named by hashes, and no values are kept: the successor needs its memory for
/// the cluster's data. The reader of the archive owns it, and leaves it to the replica while a
/// request is unanswered.
public final class ArchivedKeys {

    /// @param serial orders it among the removals of all fields
    private record Life(long until, long serial) {}

    /// The names whose first unsent update has not been passed yet.
    private final LongSet ahead = new LongSet();

    private final LongSet shared = new LongSet();
    private final LongSet judged = new LongSet();
    private final LongSet persistent = new LongSet();

    /// The keys with a note that stands once: in the present update, and in earlier ones.
    private final LongSet noting = new LongSet();

    private final LongSet noted = new LongSet();

    private final Map<Long, Life> lives = new HashMap<>(); // never iterated
    private final Map<Long, Long> cleared = new HashMap<>(); // never iterated
    private final List<String> created = new ArrayList<>();
    private long serial;
    private long unsentChanges;

    /// Adds a name that an unsent update changes.
    public void expect(long name) {
        ahead.add(name);
    }

    /// Counts changes of unsent updates; negative for those that are passed.
    public void addUnsentChanges(int count) {
        unsentChanges += count;
    }

    /// The number of changes in the updates that are not passed yet.
    public long unsentChanges() {
        return unsentChanges;
    }

    public boolean isExpected(long name) {
        return ahead.contains(name);
    }

    public boolean isEmpty() {
        return ahead.isEmpty();
    }

    /// Records that a name may have had content that the cluster had, too.
    public void share(long name) {
        shared.add(name);
    }

    public boolean isShared(long name) {
        return shared.contains(name);
    }

    /// Records the name of a key or field that a passed update has created.
    public void addCreated(String text) {
        created.add(text);
    }

    /// The names of [#addCreated] since the last call.
    public List<String> takeCreated() {
        var taken = List.copyOf(created);
        created.clear();
        return taken;
    }

    /// Whether the next update is the first one of such a name.
    public boolean isFirstOfShared(long name) {
        return ahead.contains(name) && shared.contains(name);
    }

    /// Records whether the cluster has content without a time to live, before the first update.
    public void judge(long name, boolean isPersistent) {
        if (ahead.contains(name)) {
            judged.add(name);
            if (isPersistent) {
                persistent.add(name);
            }
        }
    }

    /// Whether the cluster may have removed a time to live.
    public boolean mayBePersistent(long name) {
        return persistent.contains(name);
    }

    /// Whether a note that stands once for a key belongs to the present update.
    public boolean needsNote(long key) {
        noting.add(key);
        return !noted.contains(key);
    }

    /// Ends an update of a name. If it was reissued before a crash, the cluster's earlier state is
    /// unknown.
    public void pass(long name) {
        if (noting.remove(name)) {
            noted.add(name);
        }
        if (ahead.remove(name) && !judged.remove(name)) {
            persistent.add(name);
        }
    }

    /// @param until empty if the content no longer expires
    public void live(long name, OptionalLong until) {
        if (until.isPresent()) {
            lives.put(name, new Life(until.getAsLong(), ++serial));
        } else {
            lives.remove(name);
        }
    }

    /// Drops the lives of all fields of a key.
    public void clearFields(long key) {
        cleared.put(key, ++serial);
    }

    /// The end of the life of a key or one of its fields, in milliseconds since 1970.
    public OptionalLong until(long key, long name) {
        var life = lives.get(name);
        return life == null || name != key && life.serial() < cleared.getOrDefault(key, 0L)
                ? OptionalLong.empty()
                : OptionalLong.of(life.until());
    }
}
