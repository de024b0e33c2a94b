package io.minidote.search.index;

import io.minidote.search.query.SearchBudget;
import io.minidote.search.schema.Attribute;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.Matches;
import org.apache.lucene.search.MatchesIterator;
import org.apache.lucene.search.Weight;

/// SLOP and INORDER: the parts of a query lie near each other in one text field.
///
/// @param slop the greatest number of other words between the first and the last part
record Proximity(
        List<Weight> parts,
        List<Attribute> fields,
        int slop,
        boolean inOrder,
        SearchBudget budget) {

    boolean holds(LeafReaderContext leaf, int document) throws IOException {
        var found = new ArrayList<Matches>();
        for (var part : parts) {
            budget.check();
            var matches = part.matches(leaf, document);
            if (matches == null) {
                return false;
            }
            found.add(matches);
        }
        for (var field : fields) {
            if (holds(found, field)) {
                return true;
            }
        }
        return false;
    }

    private boolean holds(List<Matches> found, Attribute field) throws IOException {
        var positions = new ArrayList<MatchesIterator>();
        for (var matches : found) {
            var each = matches.getMatches(field.id());
            if (each == null || !each.next()) {
                return false;
            }
            positions.add(each);
        }
        while (!inOrder || order(positions)) {
            budget.step();
            var first =
                    Collections.min(
                            positions, Comparator.comparingInt(MatchesIterator::startPosition));
            var end = 0;
            var own = 0;
            for (var each : positions) {
                end = Math.max(end, each.endPosition());
                own += each.endPosition() - each.startPosition() + 1;
            }
            if (end > first.startPosition() && end - first.startPosition() + 1 - own <= slop) {
                return true;
            }
            if (!first.next()) {
                return false;
            }
        }
        return false;
    }

    /// Moves each part behind the one before it; false if that is impossible.
    private static boolean order(List<MatchesIterator> positions) throws IOException {
        for (var i = 1; i < positions.size(); i++) {
            while (positions.get(i).startPosition() <= positions.get(i - 1).endPosition()) {
                if (!positions.get(i).next()) {
                    return false;
                }
            }
        }
        return true;
    }
}
