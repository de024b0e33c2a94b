package io.minidote.sim.checker;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.json.JsonEdit;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.PathStep;
import io.minidote.json.JsonValue;
import io.minidote.replica.Status;
import io.minidote.sim.workload.Board;
import io.minidote.state.LostWrite;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Each update of a document shows, was overwritten by one that saw it, or is listed as lost by its
/// replica.
///
/// Looked at: the [Board], whenever a replica tells how it is. The list is kept in memory, so a
/// start excuses the earlier updates. A state that is taken over excuses those that another replica
/// had, because it lacks their hidden entries if they were stable there.
final class NoUpdateVanishes extends Checker {

    private static final Pattern WORD = Pattern.compile("<\\d+>");
    private static final String INCREMENT = "increment by ";

    /// @param path the name of each member, and the dot of each element
    /// @param trace a word or an increment
    /// @param isPart whether its effect may have written a container around it
    private record Update(
            Dot dot, HybridTime time, List<Object> path, String trace, boolean isPart) {}

    /// An assignment or a removal.
    private record Overwrite(Stamp stamp, List<Object> path) {
        boolean covers(Update update) {
            return stamp.saw(update.dot)
                    && update.path.size() >= path.size()
                    && update.path.subList(0, path.size()).equals(path);
        }
    }

    private final List<Update> updates = new ArrayList<>();
    private final List<Overwrite> overwrites = new ArrayList<>();
    private final Map<ReplicaId, View> views = new HashMap<>();

    /// The events that a replica other than their origin has had.
    private VectorClock spread = VectorClock.EMPTY;

    NoUpdateVanishes() {
        super("no update vanishes");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Started(var at, _, _, _) ->
                    updates.removeIf(each -> each.dot.replica().equals(at));
            case Event.Adopted(var at, var clock) -> {
                spread = spread.join(clock.cutTo(at, 0));
                updates.removeIf(
                        each -> each.dot.replica().equals(at) && spread.contains(each.dot));
            }
            case Event.SectionAppended(var at, var tagged) -> note(at, tagged);
            case Event.Published(var at, var view) -> views.put(at, view);
            case Event.Measured(var at, _, var status, _, _) -> look(at, status);
            default -> {}
        }
    }

    private void note(ReplicaId at, Tagged<Transaction> tagged) {
        for (var effect : tagged.payload().effects()) {
            if (effect.key().equals(Board.KEY) && effect.effect() instanceof JsonEffect json) {
                var dot = tagged.first().plus(effect.offset());
                if (dot.replica().equals(at)) {
                    var time =
                            tagged.payload() instanceof Transaction.Reissued reissued
                                    ? reissued.time()
                                    : tagged.time();
                    var stamp = new Stamp(dot, tagged.first(), tagged.seen(), time);
                    json.changes()
                            .forEach(change -> note(change, stamp, json.changes().size() > 1));
                } else {
                    spread = spread.join(VectorClock.upTo(dot));
                }
            }
        }
    }

    private void note(JsonEffect.Change change, Stamp stamp, boolean hasSeveral) {
        var dot = stamp.dot();
        var path =
                change.path().stream()
                        .<Object>map(step ->
                                step instanceof PathStep.Element element
                                        ? element.dot()
                                        : step.toString())
                        .toList();
        switch (change) {
            case JsonEffect.Assign assign -> {
                overwrites.add(new Overwrite(stamp, path));
                note(stamp, path, assign.value().value(), hasSeveral);
            }
            case JsonEffect.Insert insert ->
                    note(stamp, plus(path, dot), insert.values().getFirst().value(), false);
            case JsonEffect.Edited(_, _, JsonEdit.Append(var word)) ->
                    updates.add(new Update(dot, stamp.time(), path, word.text(), false));
            case JsonEffect.Edited(_, _, JsonEdit.Calculate(_, var bit, _)) ->
                    updates.add(new Update(dot, stamp.time(), path, INCREMENT + bit, false));
            default -> overwrites.add(new Overwrite(stamp, path));
        }
    }

    private void note(Stamp stamp, List<Object> path, JsonValue value, boolean isPart) {
        var dot = stamp.dot();
        if (value.kind() == JsonValue.Kind.STRING) {
            // An assignment includes the appends of its transaction.
            WORD.matcher(value.string().text())
                    .results()
                    .forEach(word ->
                            updates.add(new Update(dot, stamp.time(), path, word.group(), isPart)));
        }
        var isObject = value.kind() == JsonValue.Kind.OBJECT;
        for (var each = value.children(); each.next(); ) {
            note(stamp, plus(path, isObject ? each.name().text() : dot), each.value(), true);
        }
    }

    private static List<Object> plus(List<Object> path, Object step) {
        return Stream.concat(path.stream(), Stream.of(step)).toList();
    }

    private void look(ReplicaId at, Status status) {
        var view = views.get(at);
        if (updates.isEmpty() || view == null || !status.delivered().covers(view.clock())) {
            return;
        }
        var traces = new HashSet<String>();
        var board = view.read(Board.KEY).root();
        if (board != null) {
            addTraces(board, traces);
        }
        var lost =
                status.lost().latest().stream()
                        .filter(each -> each.key().equals(Board.KEY))
                        .toList();
        for (var each = updates.iterator(); each.hasNext(); ) {
            var update = each.next();
            if (update.dot.replica().equals(at)
                    && view.clock().contains(update.dot)
                    && !traces.contains(update.trace)) {
                check(
                        overwrites.stream()
                                        .anyMatch(other ->
                                                view.clock().contains(other.stamp.dot())
                                                        && other.covers(update))
                                || lost.stream().anyMatch(write -> lists(write, update)),
                        "%s neither shows nor lists %s, and nothing has overwritten it; it shows %s, and lists %s",
                        at,
                        update,
                        String.valueOf(board),
                        lost);
                each.remove();
            }
        }
    }

    /// A container is listed with its later changes and abbreviated, so it may lack a word of its
    /// own. Its path then has to lead to that word.
    private static boolean lists(LostWrite write, Update update) {
        var value = write.value();
        if (update.trace.startsWith(INCREMENT)) {
            return value.equals(update.trace);
        }
        var place = new StringBuilder("$");
        update.path.forEach(step -> place.append(step instanceof Dot ? "[]" : "." + step));
        return value.contains(update.trace)
                || update.isPart
                        && "{[".indexOf(value.charAt(0)) >= 0
                        && write.written().map(update.time::equals).orElse(true)
                        && place.toString().startsWith(write.field().text().replaceAll("\\d", ""));
    }

    private static void addTraces(JsonValue value, Set<String> traces) {
        if (value.kind() == JsonValue.Kind.STRING) {
            WORD.matcher(value.string().text()).results().forEach(word -> traces.add(word.group()));
        } else if (value.kind() == JsonValue.Kind.INTEGER) {
            for (var bits = value.number().longValue(); bits != 0; bits &= bits - 1) {
                traces.add(INCREMENT + Long.lowestOneBit(bits));
            }
        }
        for (var each = value.children(); each.next(); ) {
            addTraces(each.value(), traces);
        }
    }
}
