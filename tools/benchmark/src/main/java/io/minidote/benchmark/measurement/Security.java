package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.system.ClientPort;
import io.minidote.benchmark.system.ClientPort.Protocol;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.link.tls.Tls;
import io.minidote.local.ClusterCertificate;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodePlace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/// What the rules of a user and TLS cost: requests that a node answers a second to a client that
/// may do everything, to a user with rules, and by TLS.
public record Security() implements Measurement {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long EVERY_MILLIS = 100;

    private static final List<String> USER =
            List.of(
                    "ACL",
                    "SETUSER",
                    "app",
                    "on",
                    ">secret",
                    "~app:*",
                    "~num*",
                    "+@read",
                    "+@write",
                    "-@dangerous");

    @Override
    public String name() {
        return "security";
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var ports = FreePorts.find(4);
        var certificate = ClusterCertificate.make(bench.freshFolder());
        var plain = LocalCluster.place(bench.freshFolder(), "n1", ports.get(0), ports.get(1));
        var secured = LocalCluster.place(bench.freshFolder(), "n2", ports.get(2), ports.get(3));
        var tls =
                Tls.toNodes(
                        "--tls-",
                        Optional.of(Path.of(certificate.settings().get("peer.tls.ca"))),
                        Optional.empty(),
                        Optional.empty());
        try (var first = LocalCluster.start(List.of(plain), List.of(), () -> {});
                var _ = LocalCluster.start(List.of(secured), arguments(certificate), () -> {})) {
            first.awaitServing();
            awaitServing(secured, tls);
            try (var client = RespConnection.open(NodePlace.HOST, ports.get(0), PATIENCE)) {
                if (client.call(USER) instanceof Reply.Failure(var error)) {
                    throw new IOException(error);
                }
            }
            var all = new ClientPort("Minidote, all rights", ports.get(0), Protocol.REDIS);
            return HttpPort.compare(
                    this,
                    bench,
                    List.of(
                            all,
                            all.as("Minidote, user with rules", "AUTH app secret"),
                            new ClientPort("Minidote, TLS", ports.get(2), Protocol.REDIS).by(tls)));
        }
    }

    private static List<String> arguments(ClusterCertificate certificate) {
        var settings = certificate.settings();
        return List.of(
                "--redis-tls-certificate=" + settings.get("peer.tls.certificate"),
                "--redis-tls-key=" + settings.get("peer.tls.key"));
    }

    private static void awaitServing(NodePlace place, SSLContext tls)
            throws IOException, InterruptedException {
        var end = System.nanoTime() + PATIENCE.toNanos();
        while (!isServing(place, tls)) {
            if (System.nanoTime() > end) {
                throw new IOException("the node does not serve; its log is " + place.log());
            }
            Thread.sleep(EVERY_MILLIS);
        }
    }

    private static boolean isServing(NodePlace place, SSLContext tls) {
        try (var client =
                RespConnection.open(
                        NodePlace.HOST, place.redisPort(), PATIENCE, Optional.of(tls), false)) {
            return client.call("PING") instanceof Reply.Text;
        } catch (IOException _) {
            return false; // it has not opened its port yet
        }
    }
}
