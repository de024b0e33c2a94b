package io.minidote.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.codec.PeerCodec;
import io.minidote.link.Link;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A link delivers the messages of a peer before it reports the connection.
@Tag("slow")
class LateConnectionTest {
    private static final long DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    @TempDir private Path folder;

    private final AtomicLong firstUpdate = new AtomicLong();

    @Test
    void aStartingNodeCatchesUpWithSuchAPeer() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            nodes.close("a");
            Nodes.added(nodes.get("b"), "milk");
            var a = nodes.open("a", this::late);
            Nodes.awaitServing(a);
            assertThat(Nodes.elements(a)).containsExactly("milk");
        }
    }

    private Link late(Link link) {
        return proxy(
                Link.class,
                (_, method, arguments) ->
                        method.getName().equals("start")
                                ? method.invoke(link, late((Link.Receiver) arguments[0]))
                                : method.invoke(link, arguments));
    }

    private Link.Receiver late(Link.Receiver receiver) {
        return proxy(
                Link.Receiver.class,
                (_, method, arguments) -> {
                    var isWithheld =
                            switch (method.getName()) {
                                case "connected" -> true;
                                case "received" -> isEarlyUpdate((Bytes) arguments[1]);
                                default -> false;
                            };
                    return isWithheld ? null : method.invoke(receiver, arguments);
                });
    }

    private boolean isEarlyUpdate(Bytes message) {
        if (PeerCodec.read(message) instanceof Decoded.Value<Envelope>(var envelope)
                && (envelope.message() instanceof PeerMessage.Updates
                        || envelope.message() instanceof PeerMessage.Brief)) {
            firstUpdate.compareAndSet(0, System.nanoTime());
            return System.nanoTime() - firstUpdate.get() < DELAY_NANOS;
        }
        return false;
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
