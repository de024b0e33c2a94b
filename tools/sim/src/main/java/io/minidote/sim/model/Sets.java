package io.minidote.sim.model;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.RemoveWinsSet;
import io.minidote.crdt.TwoPhaseSet;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The meanings of the sets without scores.
final class Sets {

    private Sets() {}

    /// An element needs an add that no remove of it and no reset has seen.
    static Expected addWins(History all) {
        var resets = all.of(AddWinsSet.Operation.Reset.class);
        return elements(
                all.unseenBy(resets),
                own -> !own.latest().of(AddWinsSet.Operation.Add.class).isEmpty());
    }

    /// An element needs adds, and no removes, among its updates that nothing has seen.
    static Expected removeWins(History all) {
        var resets = all.of(RemoveWinsSet.Operation.Reset.class);
        return elements(
                all.unseenBy(resets),
                own -> own.latest().of(RemoveWinsSet.Operation.Remove.class).isEmpty());
    }

    /// An element is gone for ever if a remove of it or a reset has seen any of its adds.
    static Expected twoPhase(History all) {
        var resets = all.of(TwoPhaseSet.Operation.Reset.class);
        return elements(
                all,
                own -> {
                    var adds = own.of(TwoPhaseSet.Operation.Add.class);
                    var removes = own.of(TwoPhaseSet.Operation.Remove.class);
                    return !adds.isEmpty()
                            && adds.stream().noneMatch(add -> resets.saw(add) || removes.saw(add));
                });
    }

    static Expected growOnly(History all) {
        return elements(all, _ -> true);
    }

    private static Expected elements(History all, Predicate<History> isElement) {
        var elements = new TreeSet<Bytes>();
        all.byElement(Sets::named)
                .forEach((element, own) -> {
                    if (isElement.test(own)) {
                        elements.add(element);
                    }
                });
        return Expected.elements(elements);
    }

    private static List<Bytes> named(Object operation) {
        return switch (operation) {
            case AddWinsSet.Operation.Add(var elements) -> elements;
            case AddWinsSet.Operation.Remove(var elements) -> elements;
            case RemoveWinsSet.Operation.Add(var elements) -> elements;
            case RemoveWinsSet.Operation.Remove(var elements) -> elements;
            case TwoPhaseSet.Operation.Add(var elements) -> elements;
            case TwoPhaseSet.Operation.Remove(var elements) -> elements;
            case GrowOnlySet.Operation.Add(var elements) -> elements;
            default -> List.of();
        };
    }
}
