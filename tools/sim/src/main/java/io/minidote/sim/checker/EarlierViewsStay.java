package io.minidote.sim.checker;

import io.minidote.state.Digest;
import io.minidote.state.PointInTime;
import io.minidote.state.View;
import io.minidote.storage.TimeTravel;

/// A read of an earlier moment shows what was visible then.
///
/// Looked at: views that a replica had published, and has made again from its disk, by their clocks
/// and by their times. Where it says that this is too early, what it still has is no part of it.
final class EarlierViewsStay extends Checker {

    EarlierViewsStay() {
        super("earlier views stay");
    }

    @Override
    public void on(Event event) {
        if (event instanceof Event.Revisited revisited) {
            switch (revisited.found()) {
                case TimeTravel.Found.Seen(var again) -> compare(revisited, again);
                case TimeTravel.Found.TooEarly(var oldest, var since) ->
                        check(
                                revisited.then() instanceof PointInTime.At(var time, _)
                                        ? since.isAfter(time)
                                        : !revisited.view().clock().covers(oldest),
                                "%s has had %s since %s, and says that this is too early: %s",
                                revisited.at(),
                                oldest,
                                since,
                                revisited.then());
                case TimeTravel.Found.Never _, TimeTravel.Found.TooLarge _ ->
                        check(
                                false,
                                "%s has published %s, and knows nothing of it: %s",
                                revisited.at(),
                                revisited.view().clock(),
                                revisited.found());
            }
        }
    }

    private void compare(Event.Revisited revisited, View again) {
        var view = revisited.view();
        if (revisited.then() instanceof PointInTime.At(var time, _)) {
            check(
                    again.clock().covers(view.clock()) && !again.time().instant().isAfter(time),
                    "%s had %s at %s, and now sees %s of %s there",
                    revisited.at(),
                    view.clock(),
                    time,
                    again.clock(),
                    again.time());
            return;
        }
        var stable = view.stable().join(again.stable());
        check(
                again.clock().equals(view.clock())
                        && Digest.of(again, stable).equals(Digest.of(view, stable)),
                "%s has published %s and sees %s again, which differs:%n%s",
                revisited.at(),
                view.clock(),
                again.clock(),
                Difference.between(view, again, stable));
    }
}
