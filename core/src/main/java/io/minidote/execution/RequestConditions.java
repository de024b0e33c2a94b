package io.minidote.execution;

import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Shareholder;
import io.minidote.replica.ReadMark;
import io.minidote.replica.Writing;
import io.minidote.scope.EdgeScope;
import io.minidote.state.StrongKeys;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The conditions of the request in a [TransactionBuilder].
///
/// `ifUnchanged` compares values, not versions. A state also changes when nothing visible does, as
/// when an element becomes stable.
///
/// `WATCH` registers nothing, so a client that does not watch pays nothing. The connection keeps
/// the keys and a clock, and at `EXEC` the writer searches the recent transactions down to that
/// clock. If more has happened than is remembered, the keys count as changed. Here each effect
/// counts, because between `WATCH` and `EXEC` a client reads the newest state. The exception is the
/// add of a member that a `set_aw` already has, which is cheap to detect.
public final class RequestConditions implements Writing.Conditions {

    private final TransactionBuilder request;
    boolean holdsExpiry = true;
    boolean forbidsEviction;
    boolean allowsMargin;
    boolean isImport;
    private boolean isLoad;
    private boolean isForEdge;

    RequestConditions(TransactionBuilder request) {
        this.request = request;
    }

    @Override
    public void holdExpiry(long moment) {
        var now = request.time();
        request.rules.time =
                holdsExpiry && moment < now.millis()
                        ? HybridTime.at(Instant.ofEpochMilli(moment))
                        : now;
    }

    @Override
    public void forbidEviction() {
        forbidsEviction = true;
    }

    @Override
    public void allowMargin() {
        allowsMargin = true;
    }

    @Override
    public void markAsLoad() {
        allowMargin();
        isLoad = true;
    }

    @Override
    public void markAsImport() {
        isImport = true;
    }

    @Override
    public boolean repeatAfter(Runnable relief) {
        return request.surroundings.shortage().test(relief);
    }

    @Override
    public boolean isLoad() {
        return isLoad;
    }

    @Override
    public @Nullable Shareholder shareholder() {
        request.strongWrites().noteLimit();
        var shareholder = request.surroundings.shareholder();
        return shareholder == null || request.view != null ? null : shareholder.get();
    }

    @Override
    public StrongKeys strong() {
        return request.base.strong();
    }

    @Override
    public boolean isStrong() {
        return strong().isOrigin(request.start().dot().replica());
    }

    public void markAsForEdge() {
        isForEdge = true;
    }

    @Override
    public boolean isForEdge() {
        return isForEdge;
    }

    @Override
    public EdgeScope scope() {
        var scope = request.keys.scope;
        return scope == null ? EdgeScope.ALL : scope;
    }

    @Override
    public void requireStrong() {
        request.strongWrites().require();
    }

    @Override
    public boolean wantsGroup() {
        return request.wantsGroup();
    }

    @Override
    public boolean touched(List<ReadMark> looks) {
        if (looks.isEmpty()) {
            return false;
        }
        var seen = seen(); // only committed changes are remembered
        var isLatest = request.view == null;
        for (var look : looks) {
            isLatest &= look.since().equals(seen);
        }
        return !isLatest && request.surroundings.touched().test(looks)
                || looks.stream().anyMatch(this::isChangedByTime);
    }

    /// Whether a key has expired or returned since it was read.
    private boolean isChangedByTime(ReadMark look) {
        var key = request.keys.open(look.bucket(), look.key());
        return key.newest.showsAny(request.rules.isOver(key), request.time()) != look.held()
                || request.base.mayHaveReturned(look, key.newest);
    }

    @Override
    public VectorClock seen() {
        request.separate();
        return request.start().seen();
    }
}
