package io.minidote.membership;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The absences of edges, measured in the running time of the hubs. They are replicated data, so
/// they outlast the restart and the replacement of any hub, and no wrong date can shorten them.
///
/// A register has the running time, which advances while an edge is absent. Concurrent assignments
/// don't add up. A set has an element `EDGE MILLISECONDS` for each absent edge, with the running
/// time at which it was first missed.
public record EdgeAbsences(Duration running, List<Absence> absences) {

    public record Absence(ReplicaId edge, Duration since) {
        private Bytes element() {
            return Bytes.of(edge + " " + since.toMillis());
        }
    }

    public static final Key<
                    LastWriterWinsRegister,
                    LastWriterWinsRegister.Operation,
                    LastWriterWinsRegister.Operation>
            RUNNING =
                    new Key<>(
                            Upgrade.BUCKET, Bytes.of("running time"), LastWriterWinsRegister.TYPE);

    public static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> ABSENT =
            new Key<>(Upgrade.BUCKET, Bytes.of("absent edges"), AddWinsSet.TYPE);

    private static final String MILLISECONDS = "[0-9]{1,15}";
    private static final Pattern ELEMENT = Pattern.compile("(\\S+) (" + MILLISECONDS + ")");

    public static EdgeAbsences of(LastWriterWinsRegister running, AddWinsSet absent) {
        var absences = new ArrayList<Absence>();
        for (var element : absent.value()) {
            var found = ELEMENT.matcher(element.text());
            if (found.matches()) {
                ReplicaId.parse(found.group(1))
                        .ifPresent(
                                edge -> absences.add(new Absence(edge, duration(found.group(2)))));
            }
        }
        var text = running.value().text();
        return new EdgeAbsences(
                text.matches(MILLISECONDS) ? duration(text) : Duration.ZERO, absences);
    }

    private static Duration duration(String millis) {
        return Duration.ofMillis(Long.parseLong(millis));
    }

    public boolean has(Predicate<ReplicaId> edges) {
        return absences.stream().map(Absence::edge).anyMatch(edges);
    }

    /// The recorded length of an edge's absence; zero if there is none.
    public Duration lengthOf(ReplicaId edge) {
        return absences.stream()
                .filter(absence -> absence.edge().equals(edge))
                .map(absence -> running.minus(absence.since()))
                .min(Duration::compareTo)
                .orElse(Duration.ZERO);
    }

    /// Advances the running time, and begins the absences that are new. It takes two dots.
    public Transaction advance(Duration passed, Collection<ReplicaId> missed) {
        var now = running.plus(passed);
        var assign =
                new LastWriterWinsRegister.Operation.Assign(
                        Bytes.of(Long.toString(now.toMillis())));
        var effects = new ArrayList<Effect<?, ?, ?>>(List.of(new Effect<>(0, RUNNING, assign)));
        var begun =
                missed.stream()
                        .filter(edge -> !has(edge::equals))
                        .map(edge -> new Absence(edge, now).element())
                        .toList();
        if (!begun.isEmpty()) {
            effects.add(new Effect<>(1, ABSENT, new AddWinsSet.Operation.Add(begun)));
        }
        return new Transaction.Changes(effects);
    }

    /// Ends the absences of some edges.
    public Transaction end(Predicate<ReplicaId> edges) {
        var ended =
                absences.stream()
                        .filter(absence -> edges.test(absence.edge()))
                        .map(Absence::element)
                        .toList();
        return new Transaction.Changes(
                List.of(new Effect<>(0, ABSENT, new AddWinsSet.Operation.Remove(ended))));
    }
}
