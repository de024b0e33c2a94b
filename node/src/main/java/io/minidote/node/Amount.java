package io.minidote.node;

/// An amount of memory in a setting: in bytes, or as a share of the JVM's maximum.
public sealed interface Amount {

    record Fixed(long bytes) implements Amount {}

    /// @param percent 1 to 100
    record Share(int percent) implements Amount {}

    /// @param percent 0.1 to 100, and no whole number
    record FractionalShare(double percent) implements Amount {}

    /// @param heap the most that the JVM may use, in bytes
    default long bytes(long heap) {
        return switch (this) {
            case Fixed(var bytes) -> bytes;
            case Share(var percent) -> heap / 100 * percent;
            case FractionalShare(var percent) -> (long) (heap * percent / 100);
        };
    }
}
