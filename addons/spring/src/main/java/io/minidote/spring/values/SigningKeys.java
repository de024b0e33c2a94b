package io.minidote.spring.values;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Change;
import io.minidote.spring.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The keys that prove that an instance of the program has written a value of a cache or session.
///
/// The first instance that needs a key creates it. Instances that don't see each other may each
/// create one, and all of these count. A value follows its key in causal order.
public final class SigningKeys {

    /// The ports of every release with users refuse this bucket, and `ACL` ignores a set in it.
    private static final Key<GrowOnlySet, GrowOnlySet.Operation, GrowOnlySet.Operation> KEYS =
            new Key<>(Bytes.of("minidote:users"), Bytes.of("signing keys"), GrowOnlySet.TYPE);

    /// The values of earlier releases stay valid for at least this time after an upgrade.
    private static final Duration LEAST_TRANSITION = Duration.ofDays(30);

    /// Members below this format level have stored unsigned JSON.
    private static final int FIRST_SIGNED_LEVEL = 7;

    private record Parsed(GrowOnlySet elements, KeyRing ring) {}

    private final Store store;
    private final IntSupplier level;
    private final Duration transition;
    private volatile @Nullable Parsed latest;

    /// @param level the format level that every member accepts
    /// @param idle the time for which a session lives without a request
    SigningKeys(Minidote db, IntSupplier level, Duration idle) {
        store = new Store(db);
        this.level = level;
        transition = Collections.max(List.of(idle, LEAST_TRANSITION));
    }

    /// Creates a new key for all instances, and retires the present ones.
    ///
    /// A request signs its session with the new key. When `grace` is over, all other values count
    /// as missing. So the timeout of the sessions logs nobody out, and [Duration#ZERO] everybody.
    ///
    /// @throws IllegalStateException during an upgrade from release 0.8
    /// @throws io.minidote.api.NotDone if the node refuses the update
    public void rotate(Duration grace) {
        if (grace.isNegative()) {
            throw new IllegalArgumentException(
                    "the grace is %s, but must not be negative".formatted(grace));
        }
        var hasUnsigned = acceptsUnsigned(ring());
        if (!signsPlaces()) {
            throw new IllegalStateException(
                    "signing keys can't be retired at the format level %d: complete the upgrade of all members first"
                            .formatted(level.getAsInt()));
        }
        var end = now().plus(grace);
        var key = KeyRing.newKey();
        add(
                Store.Copies.CONFIGURED,
                ring -> {
                    var ended = new ArrayList<>(ring.ids());
                    if (hasUnsigned) {
                        ended.add(KeyRing.UNSIGNED);
                    }
                    var elements = new ArrayList<>(List.of(key));
                    ended.stream()
                            .filter(id -> ring.lasts(id, end))
                            .forEach(id -> elements.add(KeyRing.end(id, end)));
                    return elements;
                });
    }

    int level() {
        return level.getAsInt();
    }

    /// Below that level, an instance of release 0.8 may have to read the value.
    boolean signsPlaces() {
        return Capability.SIGNED_PLACES.isIn(level());
    }

    Instant now() {
        return store.now();
    }

    KeyRing ring() {
        var elements = store.db().read(KEYS);
        var known = latest;
        if (known == null || known.elements() != elements) {
            known = new Parsed(elements, new KeyRing(elements.value()));
            latest = known;
        }
        return known.ring();
    }

    /// Only a cluster that has run below [#FIRST_SIGNED_LEVEL] has unsigned JSON, or one that has
    /// got its keys.
    boolean acceptsUnsigned(KeyRing ring) {
        return ring.hasEnd(KeyRing.UNSIGNED)
                ? ring.lasts(KeyRing.UNSIGNED, now())
                : hasRunUnsigned();
    }

    private boolean hasRunUnsigned() {
        var view = store.view();
        var members = new ArrayList<Bytes>();
        view.forEachKey(Upgrade.BUCKET, members::add);
        return members.stream()
                .map(member -> view.read(new Key<>(Upgrade.BUCKET, member, GrowOnlySet.TYPE)))
                .anyMatch(announced -> Upgrade.hasRunBelow(FIRST_SIGNED_LEVEL, announced));
    }

    /// The signature of some bytes at a place.
    ///
    /// @throws io.minidote.api.NotDone if there is no key, and the node refuses a new one
    byte[] sign(Bytes place, byte[] bytes) {
        if (signsPlaces()) {
            return ringToSign().sign(place, bytes);
        }
        if (!ring().hasPlainKey()) {
            var key = KeyRing.newPlainKey();
            add(Store.Copies.NONE, ring -> ring.hasPlainKey() ? List.of() : List.of(key));
        }
        return ring().signPlainly(bytes);
    }

    /// A ring with a current key. The values of earlier releases get their end with it.
    KeyRing ringToSign() {
        var present = ring();
        if (present.current().isPresent() && present.endlessPlainKeys().isEmpty()) {
            return present;
        }
        var end = now().plus(transition);
        var hasUnsigned = acceptsUnsigned(present);
        var key = KeyRing.newKey();
        add(
                Store.Copies.NONE,
                ring -> {
                    var elements = new ArrayList<Bytes>();
                    ring.endlessPlainKeys().forEach(id -> elements.add(KeyRing.end(id, end)));
                    if (hasUnsigned && !ring.hasEnd(KeyRing.UNSIGNED)) {
                        elements.add(KeyRing.end(KeyRing.UNSIGNED, end));
                    }
                    if (ring.current().isEmpty()) {
                        elements.add(key);
                    }
                    return elements;
                });
        return ring();
    }

    private void add(Store.Copies copies, Function<KeyRing, List<Bytes>> choice) {
        store.update(
                copies,
                KeyRing.LENGTH,
                writing -> {
                    var elements = choice.apply(new KeyRing(writing.read(KEYS).value()));
                    return elements.isEmpty()
                            ? List.of()
                            : List.of(new Change<>(KEYS, new GrowOnlySet.Operation.Add(elements)));
                });
    }
}
