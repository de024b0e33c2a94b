package io.minidote.link.tcp;

import io.minidote.link.PeerAddress;
import io.minidote.link.Place;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// The order and the pace in which an edge calls the hubs. One thread uses it.
///
/// A round begins with the last uplink, which may have a state transfer or a large message to
/// continue. The configured addresses follow, and then the learnt ones, which are often private.
/// The order depends on the site or the name. So the edges spread over the hubs, and those of one
/// site meet at the same hub.
final class HubChoice {

    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(250);

    /// The pause is at most this share of the outage, so a short break has short pauses.
    private static final int SHARE_OF_OUTAGE = 8;

    /// An address that may lead to a hub.
    ///
    /// @param name of the expected node; empty for an address of `join`
    record Candidate(String name, Place place) {
        static Candidate of(PeerAddress address) {
            return new Candidate(address.name(), address.place());
        }
    }

    private final List<Candidate> configured = new ArrayList<>();
    private Optional<Candidate> last = Optional.empty();
    private int learntTurn;

    HubChoice(LocalPeer self) {
        self.options().peers().forEach(address -> configured.add(Candidate.of(address)));
        self.options().join().forEach(place -> configured.add(new Candidate("", place)));
        var key = self.role().site().isEmpty() ? self.name() : self.role().site();
        configured.sort(Comparator.comparingLong(each -> rank(key, each.place())));
    }

    /// The rank of an address does not depend on the other entries of a list.
    private static long rank(String key, Place place) {
        return new SplittableRandom(
                        (long) key.hashCode() << Integer.SIZE ^ place.toString().hashCode())
                .nextLong();
    }

    Optional<Candidate> last() {
        return last;
    }

    /// The first part of a round.
    List<Candidate> preferred() {
        var all = new ArrayList<>(configured);
        last.ifPresent(first -> {
            all.remove(first);
            all.addFirst(first);
        });
        return all;
    }

    /// The second part of a round. Each call begins with another address.
    List<Candidate> others(List<PeerAddress> learnt) {
        var preferred = preferred().stream().map(Candidate::place).toList();
        var all = new ArrayList<Candidate>();
        learnt.stream()
                .filter(address -> !preferred.contains(address.place()))
                .forEach(address -> all.add(Candidate.of(address)));
        Collections.rotate(all, -learntTurn++);
        return all;
    }

    /// An uplink has ended. One that ended at once goes to the end of the order.
    void ended(Candidate hub, boolean hasLasted) {
        last = Optional.of(hub).filter(_ -> hasLasted);
        if (!hasLasted && configured.remove(hub)) {
            configured.add(hub);
        }
    }

    /// The time from the beginning of one round to that of the next.
    static Duration pause(Duration outage, Duration longest, RandomGenerator random) {
        var grown = Math.max(SHORTEST_PAUSE.toNanos(), outage.toNanos() / SHARE_OF_OUTAGE);
        var most = Math.min(grown, longest.toNanos());
        return Duration.ofNanos(random.nextLong(most / 2, most + 1));
    }
}
