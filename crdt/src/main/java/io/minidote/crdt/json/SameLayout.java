package io.minidote.crdt.json;

import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Tells whether two trees have equal entries in equal nodes and runs, without unpacking any. Trees
/// that fail this test may still have equal entries.
final class SameLayout {

    private SameLayout() {}

    static boolean of(JsonNode one, JsonNode other) {
        return one.step.equals(other.step)
                && one.exists == other.exists
                && inPairs(one.values, other.values, SameLayout::ofValues)
                && one.edits.known() == other.edits.known()
                && one.edits.list().equals(other.edits.list())
                && of(one.children, other.children)
                && inPairs(
                        LeafTree.list(one.unparked().hidden),
                        LeafTree.list(other.unparked().hidden),
                        SameLayout::ofLeaves);
    }

    static boolean of(@Nullable Children one, @Nullable Children other) {
        return one == null || other == null
                ? one == null && other == null
                : inPairs(one.leaves(), other.leaves(), SameLayout::ofLeaves);
    }

    private static boolean ofValues(Assigned one, Assigned other) {
        return one.dot().equals(other.dot())
                && one.strength() == other.strength()
                && one.time() == other.time()
                && one.position() == other.position()
                && one.folded() == other.folded()
                && one.whole().equals(other.whole())
                && of(one.parts(), other.parts());
    }

    private static boolean ofLeaves(Siblings one, Siblings other) {
        return one instanceof JsonNode left && other instanceof JsonNode right
                ? of(left, right)
                : one.equals(other);
    }

    private static <T> boolean inPairs(List<T> one, List<T> other, BiPredicate<T, T> areSame) {
        var others = other.iterator();
        return one.size() == other.size()
                && one.stream().allMatch(each -> areSame.test(each, others.next()));
    }
}
