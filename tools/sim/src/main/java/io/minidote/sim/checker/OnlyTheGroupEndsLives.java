package io.minidote.sim.checker;

import io.minidote.state.View;
import java.util.ArrayList;
import java.util.List;

/// Only the group ends the life of a strong key, and that end takes no later addition with it.
///
/// Looked at: the final elements of each [MortalQueue]. They include those that the group has made
/// persistent, and those that a replica has added after the end of the life. A restarted group may
/// not know the decisions of the earlier one, so such a run is not looked at.
final class OnlyTheGroupEndsLives extends Checker {
    private final List<Event.ElementsKept> kept = new ArrayList<>();

    OnlyTheGroupEndsLives() {
        super("only the group ends lives");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.ElementsKept elements -> kept.add(elements);
            case Event.Ended(var outcomes) -> outcomes.forEach(each -> look(each.view()));
            default -> {}
        }
    }

    private void look(View view) {
        var groups = view.strong().origins().stream().filter(group -> view.clock().get(group) > 0);
        if (groups.count() > 1) {
            return;
        }
        for (var each : kept) {
            if (view.clock().covers(each.clock())) {
                var found = each.queue().elementsIn(view);
                check(
                        found.containsAll(each.elements()),
                        "%s has %s, but had to keep %s since %s",
                        each.queue(),
                        found,
                        each.elements(),
                        each.clock());
            }
        }
    }
}
