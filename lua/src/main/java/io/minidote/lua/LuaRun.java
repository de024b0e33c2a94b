package io.minidote.lua;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// One execution of a script: its globals, its limits, and the calls in progress.
///
/// For one thread at a time, but [#stop] may come from any.
public final class LuaRun {

    /// As many as Lua allows.
    private static final int MOST_CALLS = 20_000;

    /// Calls of built-in functions that call back, such as `pcall`, within each other.
    private static final int MOST_NATIVE_CALLS = 200;

    private final LuaTable globals;
    private final Limits limits;
    private final RunMemory heap;
    private final List<Coroutine> coroutines = new ArrayList<>();

    final RedisRandom random;
    private final Object host;
    final JsonOptions json = new JsonOptions();

    private int calls;
    private int nativeCalls;

    @Nullable CallFrame top;

    /// The coroutine that runs now, if it is not the script itself.
    @Nullable Coroutine current;

    /// The call that takes the place of the one that ends with it.
    @Nullable Closure next;

    Object[] nextArguments = Results.NONE.values();

    private volatile @Nullable ScriptStopped stopped;

    /// The limits of a run.
    ///
    /// @param bytes of all values that the script can reach
    /// @param coroutines that have begun and not ended
    /// @param heap gets the memory that the run may need next, after each megabyte of allocations.
    ///   It ends the run by throwing if the process has less. That covers values which only the
    ///   interpreter holds, such as the arguments of an unfinished call.
    public record Limits(long bytes, int coroutines, LongConsumer heap) {
        public static final Limits USUAL = new Limits(64L << 20, 100);

        public Limits(long bytes, int coroutines) {
            this(bytes, coroutines, _ -> {});
        }
    }

    /// @param globals as [Globals#create] makes them, with what the host adds
    /// @param random continues from one run to the next
    /// @param host what the functions of the host find in [Arguments#host]
    public LuaRun(LuaTable globals, Limits limits, RedisRandom random, Object host) {
        this.host = host;
        this.globals = globals;
        this.random = random;
        this.limits = limits;
        heap = new RunMemory(limits.bytes(), limits.heap());
    }

    Object host() {
        return host;
    }

    public LuaTable globals() {
        return globals;
    }

    /// Executes a script and returns its first result.
    ///
    /// @throws LuaError where the script raises an error that it does not catch
    /// @throws ScriptStopped where it was stopped or reached a limit
    public Object execute(Chunk chunk) {
        return execute(new Closure(chunk.main(), new Cell[0]));
    }

    /// Calls a function that this run has made, and returns its first result.
    ///
    /// @throws LuaError where it raises an error that it does not catch
    /// @throws ScriptStopped where it was stopped or reached a limit
    public Object execute(LuaFunction function, Object... arguments) {
        try {
            return Results.first(function.call(this, arguments));
        } catch (StackOverflowError _) {
            throw error("stack overflow");
        } finally {
            coroutines.forEach(Coroutine::end);
        }
    }

    /// Ends the run soon, wherever it is. It fails with what is given here.
    public void stop(ScriptStopped why) {
        stopped = why;
    }

    // --- limits

    /// Ends a run that was stopped. Called at each turn of a loop, call, or step of a search.
    void step() {
        var why = stopped;
        if (why != null) {
            throw why;
        }
    }

    /// Counts bytes before they are taken.
    void allocate(long bytes) {
        step();
        heap.allocate(bytes, this);
    }

    /// Refuses a string in the making that has grown beyond the limit.
    void build(long bytes) {
        heap.build(bytes);
    }

    void enter() {
        if (++calls > MOST_CALLS) {
            calls--;
            throw failure("stack overflow");
        }
        step();
    }

    void leave() {
        calls--;
    }

    // --- calls from built-in functions

    /// Calls a value on behalf of a built-in function.
    Object call(Object function, Object... arguments) {
        if (++nativeCalls > MOST_NATIVE_CALLS) {
            nativeCalls--;
            throw failure("C stack overflow");
        }
        var caller = top;
        top = new CallFrame(this, null, Results.NONE.values(), Results.NONE.values(), caller);
        try {
            return Operators.call(this, function, arguments);
        } finally {
            top = caller;
            nativeCalls--;
        }
    }

    /// The state of a run before a call that failed.
    record Mark(@Nullable CallFrame top, int calls, int nativeCalls) {}

    Mark mark() {
        return new Mark(top, calls, nativeCalls);
    }

    void reset(Mark mark) {
        top = mark.top();
        calls = mark.calls();
        nativeCalls = mark.nativeCalls();
    }

    /// Whether a built-in function waits for the one that runs now.
    boolean isCalledBack() {
        return nativeCalls > 0;
    }

    // --- coroutines

    void begin(Coroutine coroutine) {
        coroutines.removeIf(Coroutine::isDead);
        if (coroutines.size() >= limits.coroutines()) {
            throw failure("too many coroutines: at most %d".formatted(limits.coroutines()));
        }
        coroutines.add(coroutine);
    }

    List<Coroutine> coroutines() {
        return coroutines;
    }

    // --- errors

    /// An error in what the script does; it names the line unless a built-in function fails.
    LuaError failure(String message) {
        var frame = top;
        return raiseText(
                frame == null || frame.call != null ? message : frame.position() + message);
    }

    /// An error of a built-in function, which names the line that called it.
    LuaError error(String message) {
        return raiseText(position(1) + message);
    }

    /// An error with any value, which knows the line where it was raised.
    LuaError raise(Object value) {
        var frame = top;
        while (frame != null && frame.function == null) {
            frame = frame.caller;
        }
        return new LuaError(value, frame == null ? 0 : frame.line);
    }

    private LuaError raiseText(String message) {
        allocate(40L + message.length());
        return raise(LuaString.ofLatin(message));
    }

    /// Where a function on the stack has got to: 1 is the one that called the built-in function.
    String position(int level) {
        var frame = top;
        for (var at = 1; at < level && frame != null; at++) {
            frame = frame.caller;
        }
        return frame == null ? "" : frame.position();
    }

    /// An argument that a built-in function does not take.
    ///
    /// @param number from 1
    LuaError badArgument(int number, String why) {
        var call = top == null ? null : top.call;
        var name = call == null ? "?" : Objects.requireNonNullElse(call.name(), "?");
        var isMethod = call != null && call.isMethod();
        var place = isMethod ? number - 1 : number;
        return error(
                isMethod && place == 0
                        ? "calling '%s' on bad self (%s)".formatted(name, why)
                        : "bad argument #%d to '%s' (%s)".formatted(place, name, why));
    }
}
