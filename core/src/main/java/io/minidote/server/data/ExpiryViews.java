package io.minidote.server.data;

import io.minidote.clock.HybridTime;
import io.minidote.execution.ExpiryIndex;
import io.minidote.replica.Settings;
import io.minidote.server.time.MachineClocks;
import io.minidote.server.time.Times;
import io.minidote.state.ExpiryFront;
import io.minidote.state.View;
import java.time.Duration;
import java.util.OptionalLong;

/// Decides when the passing of time alone calls for a new view, and reports the keys that each view
/// hides. [ExpiryCollector] removes them later.
public final class ExpiryViews {

    private final Settings settings;
    private final Times time;
    private final Data data;

    /// The time of the latest view.
    private HybridTime shown = HybridTime.ZERO;

    /// Whether that view has left expired keys unreported. A snapshot may have counted them since.
    private boolean isBehind;

    public ExpiryViews(Settings settings, Times time, Data data) {
        this.settings = settings;
        this.time = time;
        this.data = data;
    }

    /// Whether a new view is needed although nothing has changed: because content has expired,
    /// because a clock was corrected, or because the members wait for a report of a later time.
    public boolean wantsView() {
        var now = time.expiry().millis();
        if (hasBacklog() || shown.millis() - now > MachineClocks.CLOSE.toMillis()) {
            return true;
        }
        // A scoped edge can't know whether the hubs wait for its time.
        if (!data.scope().isAll()
                && now - shown.millis()
                        > Math.max(
                                settings.expiring().delay().toMillis(),
                                settings.limits().helloEvery().toMillis())) {
            return true;
        }
        if (index().isEmpty()) {
            return false;
        }
        var keys = index().keys();
        return hasCome(keys.after(shown.millis()), now)
                || hasCome(index().nextHidden(), now)
                || now - shown.millis() > settings.expiring().delay().toMillis()
                        && (keys.isAnyDue(now) || index().maps().isAnyDue(now));
    }

    /// Whether more keys have expired than the views so far have counted and reported.
    public boolean hasBacklog() {
        return isBehind || data.state.counted().isPaused();
    }

    /// True if nothing expires within `soon`, and nothing expired can be removed.
    public boolean isIdle(Duration soon) {
        if (index().isEmpty()) {
            return true;
        }
        var then = time.expiry().millis() + soon.toMillis();
        return !index().keys().isAnyDue(then)
                && !index().maps().isAnyDue(then)
                && !hasCome(index().nextHidden(), then);
    }

    private static boolean hasCome(OptionalLong millis, long now) {
        return millis.isPresent() && millis.getAsLong() <= now;
    }

    public void made(View view) {
        shown = view.time();
        isBehind = data.state.counted().isPaused();
        var front = isBehind ? data.state.counted() : ExpiryFront.at(shown.millis());
        data.followers.made(view, front, index());
        index().hide(front, data.state);
    }

    private ExpiryIndex index() {
        return data.state.expiryIndex();
    }
}
