package io.minidote.spring;

import io.minidote.node.Node;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// The health of a node in the terms of Actuator.
final class NodeHealth {

    /// @param status one of Actuator's codes
    /// @param reasons the texts of the reasons why the node is not ready, by their kinds
    record Verdict(String status, Map<String, String> reasons) {}

    private final Node node;
    private final CompletableFuture<Void> ended;

    NodeHealth(Node node) {
        this.node = node;
        ended = node.ended();
    }

    /// Whether only a new start of the program brings the node back.
    boolean hasStopped() {
        return ended.isDone() || node.failure().isPresent();
    }

    Verdict verdict() {
        if (hasStopped()) {
            return new Verdict(
                    "DOWN",
                    Map.of(
                            "stopped",
                            node.failure().map(Throwable::toString).orElse("the node was closed")));
        }
        var reasons = new LinkedHashMap<String, String>();
        node.readiness()
                .reasons()
                .forEach(reason -> reasons.put(reason.kind().label(), reason.text()));
        return new Verdict(reasons.isEmpty() ? "UP" : "OUT_OF_SERVICE", reasons);
    }
}
