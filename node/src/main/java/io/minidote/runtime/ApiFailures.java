package io.minidote.runtime;

import io.minidote.replica.Response;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Lets the search module throw the exceptions of the Java API. A public method there would make
/// [Response] a supported type.
public final class ApiFailures {

    private static volatile @Nullable Function<Response, RuntimeException> translation;

    private ApiFailures() {}

    /// The Java API calls this before it opens its first database.
    public static void translateBy(Function<Response, RuntimeException> function) {
        translation = function;
    }

    public static RuntimeException of(Response failure) {
        return Objects.requireNonNull(translation).apply(failure);
    }
}
