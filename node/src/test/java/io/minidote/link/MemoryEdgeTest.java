package io.minidote.link;

import java.util.concurrent.atomic.AtomicInteger;

class MemoryEdgeTest extends EdgeContract {

    private final MemoryNetwork network = new MemoryNetwork();
    private final AtomicInteger ports = new AtomicInteger(1);

    @Override
    protected Link create(LinkOptions options) {
        return network.link(options);
    }

    @Override
    protected PeerAddress place(String name) {
        return new PeerAddress(name, "memory", ports.getAndIncrement());
    }
}
