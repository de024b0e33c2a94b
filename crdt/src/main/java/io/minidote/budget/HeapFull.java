package io.minidote.budget;

/// Ends work for which the heap has no room. Its transaction must not be committed.
public final class HeapFull extends RuntimeException {

    public static final String WHY =
            "not enough memory for this request: split it, or raise memory.total or the heap (-Xmx)";

    private static final long serialVersionUID = 1;

    public HeapFull() {
        super(WHY, null, false, false);
    }
}
