package io.minidote.link.tcp;

import static io.minidote.link.LinkLog.LOG;

import io.minidote.link.Place;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The places that refused this node, and why; logged once for each place until it admits this
/// node.
final class Refusals {

    /// How many places are remembered; the oldest is forgotten first.
    private static final int MAX_PLACES = 256;

    /// The refusal of a peer that hears another process under the same name.
    static final String NAME_IN_USE = "the name %s is in use by ";

    /// The refusal of a banned node.
    static final String BANNED = "%s is expelled, or listed in peer.banned";

    /// The refusal of a hello that is meant for another node; the name of the refusing node
    /// follows. The caller reads that name, so the words are part of the protocol.
    static final String OTHER_NODE = "%s expected to find %s here, but this is ";

    /// The refusal of another version of the protocol. The caller reads its beginning.
    static final String OTHER_VERSION = "it speaks version %d of the peer protocol, ";

    /// The refusal of a node that is older than the previous release.
    static final String TOO_OLD = "%s runs 0.7 or earlier: stop it, and start it with this release";

    /// A refused node asks again within this time.
    private static final long LATELY_NANOS = 6_000_000_000L;

    private final String self;
    private volatile long nameInUseAt = System.nanoTime() - LATELY_NANOS;
    private final LinkedHashMap<String, String> whys = new LinkedHashMap<>();

    Refusals(String self) {
        this.self = self;
    }

    void refused(Place place, String why) {
        if (why.contains(NAME_IN_USE.formatted(self))) {
            nameInUseAt = System.nanoTime();
        }
        if (isNew(place.toString(), why)) {
            LOG.warn("{} is not welcome at {}: {}", self, place, why);
        }
    }

    /// The name of the node that has refused a hello for `expected`, if that is the reason.
    Optional<String> otherNode(String why, String expected) {
        var words = OTHER_NODE.formatted(self, expected);
        return why.startsWith(words)
                ? Optional.of(why.substring(words.length()))
                : Optional.empty();
    }

    boolean isNameInUse() {
        return System.nanoTime() - nameInUseAt < LATELY_NANOS;
    }

    synchronized void welcome(Place place) {
        whys.remove(place.toString());
    }

    synchronized SortedMap<String, String> all() {
        return new TreeMap<>(whys);
    }

    private synchronized boolean isNew(String place, String why) {
        var fresh = whys.put(place, why) == null;
        if (whys.size() > MAX_PLACES) {
            whys.pollFirstEntry();
        }
        return fresh;
    }
}
