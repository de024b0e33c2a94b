package io.minidote.node;

import io.minidote.eviction.Eviction;
import io.minidote.runtime.RuntimeOptions;

/// Gives the tests of other packages the options of a configuration.
public final class OptionsInTest {
    private OptionsInTest() {}

    public static RuntimeOptions of(Configuration configuration) {
        return configuration.runtime(new Eviction());
    }
}
