package io.minidote.benchmark.system;

import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodePlace;
import io.minidote.local.NodeProcess;
import io.minidote.local.SlowLinks;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Minidote with `node.site`. Only the connections between sites are delayed and counted by
/// `links`.
///
/// @param perSite the number of nodes at each site
public record NodesAtSites(SlowLinks links, int perSite) implements Contender {

    private static final Minidote MINIDOTE = new Minidote();

    /// The first name in a connection is that of its caller.
    private static final Pattern NAME = Pattern.compile("node-([a-z])\\d");

    private static final int LONGEST_GREETING = 1 << 10;

    @Override
    public String name() {
        return MINIDOTE.name();
    }

    @Override
    public String guarantee() {
        return MINIDOTE.guarantee();
    }

    @Override
    public Optional<String> missing() {
        return Optional.empty();
    }

    @Override
    public Started start(Path folder, int servers, Route route) throws IOException {
        var ports = FreePorts.find(2 * servers);
        var places = new ArrayList<NodePlace>();
        var peers = new ArrayList<String>();
        for (var i = 0; i < servers; i++) {
            var site = site(i);
            var name = "node-" + site + (i % perSite + 1);
            var place = LocalCluster.place(folder, name, ports.get(2 * i), ports.get(2 * i + 1));
            var relay = links.to(route.to(place.peerPort()), caller -> isAt(site, caller));
            places.add(place);
            peers.add("%s@%s:%d".formatted(name, place.host(), relay));
        }
        var cluster =
                LocalCluster.start(
                        places,
                        i -> List.of("--node-site", site(i)),
                        List.of("--nodes", String.join(",", peers), NodeProcess.NOT_NEAR),
                        () -> {});
        return new Minidote.Nodes(name(), folder, cluster);
    }

    private String site(int server) {
        return Character.toString('a' + server / perSite);
    }

    private static boolean isAt(String site, InputStream caller) throws IOException {
        caller.mark(LONGEST_GREETING);
        var greeting = new StringBuilder();
        while (greeting.length() < LONGEST_GREETING) {
            greeting.append((char) caller.read());
            var name = NAME.matcher(greeting);
            if (name.find()) {
                caller.reset();
                return name.group(1).equals(site);
            }
        }
        throw new IOException("the caller has not named itself");
    }
}
