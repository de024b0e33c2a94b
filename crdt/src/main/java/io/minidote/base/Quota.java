package io.minidote.base;

/// The number of keys or short elements that one step of background work may still change.
public final class Quota {
    /// An object may always change this many elements. So each step advances, also in nested
    /// objects.
    private static final int ALWAYS = 16;

    private int left;

    public Quota(int elements) {
        left = elements;
    }

    public static Quota unlimited() {
        return new Quota(Integer.MAX_VALUE);
    }

    public int left() {
        return left;
    }

    public boolean isSpent() {
        return left == 0;
    }

    /// Whether an object that has changed `done` elements may change another.
    public boolean allowsMore(int done) {
        return left > 0 || done < ALWAYS;
    }

    public void spend(long elements) {
        left = (int) Math.max(0, left - elements);
    }
}
