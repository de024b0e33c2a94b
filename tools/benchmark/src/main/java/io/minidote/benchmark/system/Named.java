package io.minidote.benchmark.system;

/// The subject of a figure.
public interface Named {

    String name();
}
