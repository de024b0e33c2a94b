package io.minidote.node;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.link.PeerAddress;
import io.minidote.storage.FileDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The addresses a node has learnt, kept in the file `peers` of its data directory, a line each.
///
/// So a node that once joined by an address finds its cluster again even if that address is gone.
/// The file `address` has the node's own address in the same form. Both files are optional: a
/// missing or malformed one counts as empty.
final class KnownPeers {

    private static final String PEERS = "peers";
    private static final String OWN = "address";

    private final Optional<Path> folder;

    /// @param folder nothing where nothing outlives the process
    KnownPeers(Optional<Path> folder) {
        this.folder = folder;
    }

    List<PeerAddress> read() {
        return Stream.concat(read(PEERS).stream(), read(OWN).stream()).toList();
    }

    private List<PeerAddress> read(String name) {
        var known = new ArrayList<PeerAddress>();
        folder.ifPresent(here -> {
            try {
                for (var line : Files.readAllLines(here.resolve(name))) {
                    known.add(PeerAddress.parse(line));
                }
            } catch (NoSuchFileException _) {
                return; // nothing was learnt yet
            } catch (IOException | IllegalArgumentException nonsense) {
                LOG.warn("passed over the rest of {}: {}", here.resolve(name), "" + nonsense);
            }
        });
        return known;
    }

    void write(List<PeerAddress> addresses) {
        write(PEERS, addresses);
    }

    void writeOwn(PeerAddress address) {
        write(OWN, List.of(address));
    }

    private void write(String name, List<PeerAddress> addresses) {
        var text = addresses.stream().map(address -> address + "\n").collect(Collectors.joining());
        folder.ifPresent(here -> {
            try {
                FileDisk.in(here).replace(name, StandardCharsets.US_ASCII.encode(text));
            } catch (IOException failed) {
                LOG.warn("the addresses of peers are not kept: {}", failed.getMessage());
            }
        });
    }
}
