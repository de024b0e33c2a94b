package io.minidote.benchmark.system;

import io.minidote.client.RespConnection;
import io.minidote.local.NodePlace;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Features that are in use beside a load: an eviction policy, a blocked client, a tracking client,
/// and the requests of an open console.
public final class Bystanders implements AutoCloseable {

    private static final Duration ASK_AGAIN = Duration.ofSeconds(1);

    private final RespConnection control;
    private final RespConnection blocked;
    private final RespConnection invalidations;
    private final ExecutorService console = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Future<?>> requests = new ArrayList<>();

    public Bystanders(int redisPort, int httpPort) throws IOException {
        control = RespConnection.open(NodePlace.HOST, redisPort, Started.PATIENCE);
        blocked = RespConnection.open(NodePlace.HOST, redisPort, Started.PATIENCE);
        invalidations = RespConnection.open(NodePlace.HOST, redisPort, Started.PATIENCE);
        setPolicy("allkeys-lru");
        blocked.send("BLPOP", "other", "0");
        blocked.flush();
        var receiver = Long.toString(invalidations.call("CLIENT", "ID").number());
        invalidations.call("SUBSCRIBE", "__redis__:invalidate").many();
        control.call("CLIENT", "TRACKING", "ON", "REDIRECT", receiver).text();
        control.call("GET", "tracked");
        for (var path : List.of("/v1/status", "/v1/pulse", "/v1/changes/0?key=shown")) {
            var address = URI.create("http://%s:%s%s".formatted(NodePlace.HOST, httpPort, path));
            var first = open(address);
            requests.add(console.submit(() -> follow(address, first)));
        }
    }

    private static InputStream open(URI address) throws IOException {
        return address.toURL().openConnection(Proxy.NO_PROXY).getInputStream();
    }

    /// Reads replies until its thread is interrupted.
    private static Void follow(URI address, InputStream first)
            throws IOException, InterruptedException {
        for (var next = first; ; next = open(address)) {
            try (var reply = next) {
                reply.transferTo(OutputStream.nullOutputStream());
            }
            Thread.sleep(ASK_AGAIN);
        }
    }

    private void setPolicy(String policy) throws IOException {
        control.call("CONFIG", "SET", "maxmemory-policy", policy).text();
    }

    @Override
    public void close() throws IOException {
        var failed = requests.stream().filter(Future::isDone).findFirst();
        console.shutdownNow();
        try (control;
                blocked;
                invalidations;
                console) {
            setPolicy("noeviction");
        }
        if (failed.isPresent()) {
            throw new IOException(
                    "a request of the console failed: " + failed.get().exceptionNow());
        }
    }
}
