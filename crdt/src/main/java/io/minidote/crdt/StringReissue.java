package io.minidote.crdt;

import io.minidote.crdt.StringValue.Effect;
import io.minidote.crdt.StringValue.Operation;
import io.minidote.crdt.dots.Adjusted;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.OriginTotals;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Rivals;
import java.util.List;

/// The rules of [Crdt#again] for a string.
final class StringReissue {

    private final StringValue string;
    private final Original original;

    StringReissue(StringValue string, Original original) {
        this.string = string;
        this.original = original;
    }

    /// An increment is not checked against the present value, as a concurrent one is not.
    Prepared<Effect> of(Effect effect) {
        var begins = string.adjusted().totals().begins(original.self());
        return switch (effect) {
            case Effect.Increment(var n, _) -> Prepared.as(new Effect.Increment(n, begins));
            case Effect.IncrementDecimal(var n, _) ->
                    Prepared.as(new Effect.IncrementDecimal(n, begins));
            case Effect.Amend() -> Prepared.nothing();
            case Effect.Assign assign -> assign(assign);
            case Effect.Reset(var seen) -> reset(seen);
            case Effect.Edited(var edit, _, var bases, _) -> {
                var seen =
                        bases.stream()
                                .map(base -> new OriginTotals.Seen(base.origin(), base.total()))
                                .toList();
                if (!sawAllChanges(seen)) {
                    original.noteOnce("it is applied after concurrent edits or increments");
                }
                yield string.prepare(edit, original.self());
            }
        };
    }

    private Prepared<Effect> assign(Effect.Assign assign) {
        var adjusted = string.adjusted();
        if (!Rivals.isNewest(adjusted.assigned(), original, Adjusted.Assigned::value)) {
            var shown = DotFun.newest(adjusted.assigned()).orElse(null);
            return assign.undoes() && Rivals.sawShownIncrements(adjusted, shown, original)
                    ? Prepared.refused(Rivals.UNSEEN)
                    : Prepared.nothing();
        }
        return sawAllChanges(assign.seen())
                ? Prepared.as(string.assigning(assign.bytes()))
                : Prepared.refused(Rivals.UNSEEN);
    }

    private boolean sawAllChanges(List<OriginTotals.Seen> seen) {
        return !string.edits().hasUnseen(original)
                && Rivals.sawAll(string.adjusted().totals(), seen, original);
    }

    private Prepared<Effect> reset(List<OriginTotals.Seen> seen) {
        var adjusted = string.adjusted();
        var shown = DotFun.newest(adjusted.assigned()).orElse(null);
        var verdict = Rivals.reset(adjusted, shown, seen, original);
        var hasUnseenEdits = string.edits().hasUnseen(original);
        if (!hasUnseenEdits && (verdict == Rivals.Verdict.REISSUE || !adjusted.exists())) {
            return string.prepare(new Operation.Reset(), original.self());
        }
        return verdict == Rivals.Verdict.SKIP
                        && !string.edits().hasOthers(dot -> !original.saw(dot))
                ? Prepared.nothing()
                : Prepared.refused(Rivals.UNSEEN);
    }
}
