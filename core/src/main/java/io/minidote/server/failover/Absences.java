package io.minidote.server.failover;

import io.minidote.replica.Action;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.peers.Availability;
import io.minidote.server.time.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The times in which members were not ready, so that their clients may have come here. Lengths are
/// in greetings.
final class Absences {
    /// The time that a balancer gets to notice the return of a member.
    private static final int RETURNED_FOR = 5;

    /// Clients may notice the loss of a member that much earlier than this replica.
    private static final int NOTICED_AFTER = 5;

    /// The least time between two hand-backs to a member that comes and goes. Its barrier lasts
    /// longer.
    private static final int APART = 20;

    private static final class Absence {
        final Instant began;
        @Nullable Instant ended;

        Absence(Instant began) {
            this.began = began;
        }
    }

    private final Times time;
    private final ReplicaOutput output;
    private final Availability availability;

    /// Both by name: a node may return as a new replica.
    private final Map<String, Absence> absences = new TreeMap<>();

    private final Map<String, Instant> handedBack = new TreeMap<>();

    /// Null before the first step.
    private @Nullable Instant serving;

    private final Set<String> known = new TreeSet<>();

    Absences(Times time, ReplicaOutput output, Availability availability) {
        this.time = time;
        this.output = output;
        this.availability = availability;
    }

    /// @param ready the names of the members that are ready now
    void step(List<String> ready) {
        var now = time.steady();
        for (var name : ready) {
            if (known.add(name) && serving != null) {
                absences.put(name, new Absence(serving));
            }
        }
        if (serving == null) {
            serving = now;
        }
        for (var name : known) {
            var absence = absences.get(name);
            if (!ready.contains(name)) {
                absences.computeIfAbsent(name, _ -> new Absence(now)).ended = null;
            } else if (absence != null) {
                returned(name, absence);
            }
        }
    }

    private void returned(String name, Absence absence) {
        if (absence.ended == null) {
            absence.ended = availability.now();
        }
        if (availability.isOlder(absence.ended, RETURNED_FOR)
                && availability.isOlder(handedBack.getOrDefault(name, Instant.MIN), APART)) {
            absences.remove(name);
            handedBack.put(name, availability.now());
            var age = Duration.between(absence.began, time.steady());
            output.emit(new Action.HandBack(name, age.plus(time.greetings(NOTICED_AFTER))));
        }
    }
}
