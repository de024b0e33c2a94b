package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.TreeEditor;
import io.minidote.crdt.ScoredSet.Given;
import io.minidote.crdt.dots.Adjusted;
import io.minidote.crdt.entries.EntryMap;
import java.util.function.UnaryOperator;

/// Changes members of a [ScoredSet], each once, and their places in the [Ranking].
final class ScoreEditor {

    private final ScoredSet base;
    private final EntryMap.Editor<Bytes, MemberScore> members;
    private final TreeEditor ranks;

    ScoreEditor(ScoredSet base) {
        this.base = base;
        members = base.members().edit();
        ranks = base.ranks().edit();
    }

    void change(Bytes member, UnaryOperator<Adjusted<Given>> rule) {
        var before = base.members().get(member);
        put(member, before, MemberScore.of(rule.apply(before.adjusted())));
    }

    void put(Bytes member, MemberScore before, MemberScore after) {
        if (Double.compare(before.shown(), after.shown()) != 0) {
            if (before.exists()) {
                ranks.remove(Ranking.order(before.shown()), member);
            }
            if (after.exists()) {
                ranks.put(Ranking.order(after.shown()), member, Bytes.EMPTY);
            }
        } else if (after.equals(before)) {
            return;
        }
        members.put(member, before, after);
    }

    @SuppressWarnings("ReferenceEquality")
    ScoredSet build() {
        var changed = members.build();
        if (changed == base.members()) {
            return base;
        }
        return changed.size() == 0 ? ScoredSet.EMPTY : new ScoredSet(changed, ranks.build());
    }
}
