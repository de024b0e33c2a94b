package io.minidote.sim.checker;

import io.minidote.clock.ReplicaId;
import io.minidote.replica.Response;
import io.minidote.replica.Status;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A faulty member is noticed and named. The others keep their data and take updates, and its
/// expulsion ends all holds.
final class FaultIsNoticed extends Checker {

    private Event.@Nullable TurnedFaulty faulty;

    private final Map<ReplicaId, Status> latest = new HashMap<>();

    /// The replicas that have taken an update since the fault was first reported.
    private final Set<ReplicaId> serving = new HashSet<>();

    private boolean isNoticed;

    FaultIsNoticed() {
        super("faulty member");
    }

    @Override
    public boolean judgesFaultyMembers() {
        return true;
    }

    @Override
    public void on(Event event) {
        if (event instanceof Event.TurnedFaulty turned) {
            faulty = turned;
        } else if (faulty != null) {
            on(event, faulty.member(), faulty.fault());
        }
    }

    private void on(Event event, ReplicaId member, MemberFault fault) {
        switch (event) {
            case Event.Measured measured when !measured.at().equals(member) -> {
                isNoticed |= names(measured.status(), member, fault);
                latest.put(measured.at(), measured.status());
            }
            case Event.Answered(var at, _, Response.Updated _, _) when isNoticed -> serving.add(at);
            case Event.SetAside(var at, _) ->
                    check(at.equals(member), "%s has dropped its data because of %s", at, member);
            case Event.Expelling(var others) -> {
                check(isNoticed, "no member has noticed %s of %s", fault, member);
                check(serving.containsAll(others), "of %s only %s take updates", others, serving);
            }
            case Event.Expelled(var others) ->
                    others.forEach(other -> {
                        var status = latest.get(other.at());
                        check(
                                other.view().membership().retired().containsKey(member),
                                "%s still has %s",
                                other.at(),
                                member);
                        check(
                                status != null && status.faults().held().isEmpty(),
                                "%s still holds an origin",
                                other.at());
                        check(
                                other.view().clock().equals(others.getFirst().view().clock()),
                                "%s has other updates than %s",
                                other.at(),
                                others.getFirst().at());
                    });
            default -> {}
        }
    }

    /// Whether a replica has just left a member as the source of another origin.
    private boolean hasReplaced(Status status, ReplicaId member) {
        return latest.getOrDefault(status.self(), status).sources().entrySet().stream()
                .anyMatch(it ->
                        it.getValue().equals(member)
                                && !it.getKey().equals(member)
                                && !member.equals(
                                        status.sources().getOrDefault(it.getKey(), member)));
    }

    private boolean names(Status status, ReplicaId member, MemberFault fault) {
        var faults = status.faults();
        return switch (fault) {
            case ALTERED_STATE ->
                    status.comparison().differing() == 1
                            && (status.membership().remaining().size() == 2
                                    || status.comparison().contradicted().equals(Set.of(member)));
            case TWO_PAYLOADS ->
                    faults.forks().stream().anyMatch(fork -> fork.upTo().replica().equals(member));
            case WITHHELD_UPDATES -> hasReplaced(status, member);
            case FALSE_REPORT ->
                    faults.disputes().stream().anyMatch(dispute -> dispute.peer().equals(member));
            case POISONED_EFFECT, MALFORMED_FRAME ->
                    faults.held().stream().anyMatch(held -> held.update().replica().equals(member));
        };
    }
}
