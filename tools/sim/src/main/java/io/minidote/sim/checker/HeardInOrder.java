package io.minidote.sim.checker;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.eviction.EvictedKeys;
import io.minidote.scope.EdgeScope;
import io.minidote.state.StrongKeys;
import io.minidote.transaction.Announcement;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A subscriber at a replica hears each message at most once, after all that it follows, messages
/// as well as data; and it hears it, as long as the replica runs and gets the transaction from a
/// log.
///
/// Looked at: what each replica tells, against what has come into its log since it started, and
/// against the view that it shows just then.
final class HeardInOrder extends Checker {

    /// The transactions whose messages each replica has to announce, in the order of its log. Two
    /// evictions of one key have equal messages.
    private final Map<ReplicaId, List<Tagged<Transaction>>> due = new HashMap<>();

    /// What everything followed that was heard at a replica since it started.
    private final Map<ReplicaId, VectorClock> followed = new HashMap<>();

    private final Map<ReplicaId, VectorClock> shown = new HashMap<>();

    private final Map<String, EdgeScope> scopes = new HashMap<>(); // never iterated

    HeardInOrder() {
        super("heard in order");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Stopped(var at) -> {
                due.remove(at);
                followed.remove(at);
                shown.remove(at);
            }
            case Event.Appended(var at, var tagged) -> {
                var scope = scopes.getOrDefault(at.name(), EdgeScope.ALL);
                var announced =
                        tagged.payload().announced().stream()
                                .filter(it ->
                                        scope.hasChannel(it.channel())
                                                || it.channel().equals(EvictedKeys.CHANNEL))
                                .toList();
                if (!announced.isEmpty() && !StrongKeys.hasAnswers(tagged.payload())) {
                    due.computeIfAbsent(at, _ -> new ArrayList<>())
                            .add(
                                    tagged.with(
                                            new Transaction.Changes(
                                                    List.of(), Optional.empty(), announced)));
                }
            }
            case Event.ScopeGranted(var node, var scope) -> scopes.put(node, scope);
            case Event.Published(var at, var view) -> shown.put(at, view.clock());
            case Event.Announced(var at, var announcements) -> heard(at, announcements);
            case Event.Stepped(var at, _, _, _) ->
                    due.getOrDefault(at, List.of())
                            .forEach(tagged ->
                                    require(
                                            !shows(at, tagged),
                                            "%s shows %s, and has not told %s",
                                            at,
                                            tagged.first(),
                                            tagged.payload().announced()));
            default -> {}
        }
    }

    private void heard(ReplicaId at, List<Announcement> announcements) {
        var waiting = due.getOrDefault(at, List.of());
        var index =
                waiting.stream()
                        .map(it -> it.payload().announced())
                        .toList()
                        .indexOf(announcements);
        var tagged = index < 0 ? null : waiting.remove(index);
        check(
                tagged != null,
                "%s tells %s, which has not happened since it started, or was told before",
                at,
                announcements);
        if (tagged == null) {
            return;
        }
        check(shows(at, tagged), "%s tells %s before it shows it", at, announcements);
        var before = followed.getOrDefault(at, VectorClock.EMPTY);
        check(
                !before.contains(tagged.last()),
                "%s tells %s behind something that followed it",
                at,
                announcements);
        followed.put(at, before.join(tagged.after()));
    }

    private boolean shows(ReplicaId at, Tagged<Transaction> tagged) {
        return shown.getOrDefault(at, VectorClock.EMPTY).contains(tagged.last());
    }
}
