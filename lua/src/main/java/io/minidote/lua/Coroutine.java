package io.minidote.lua;

import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// A function that can pause. It has a thread of its own, but only one of all threads of a run goes
/// on at a time.
final class Coroutine {

    enum Status {
        SUSPENDED,
        RUNNING,
        /// It waits for another one that it has resumed.
        NORMAL,
        DEAD
    }

    private final LuaRun run;
    private final LuaFunction function;
    private final Semaphore turn = new Semaphore(0);
    private final Semaphore back = new Semaphore(0);

    private Status status = Status.SUSPENDED;
    private @Nullable Thread thread;
    private boolean ended;

    /// What one side hands to the other.
    private Object[] values = Results.NONE.values();

    private @Nullable Throwable failure;
    private @Nullable CallFrame top;

    Coroutine(LuaRun run, LuaFunction function) {
        this.run = run;
        this.function = function;
    }

    Status status() {
        return status;
    }

    boolean isDead() {
        return status == Status.DEAD;
    }

    @Nullable CallFrame top() {
        return top;
    }

    /// Lets it go on until it yields or ends; its error is thrown here.
    Object[] resume(Object[] arguments) {
        if (thread == null) {
            run.begin(this);
        }
        var outer = run.current;
        var before = run.mark();
        if (outer != null) {
            outer.status = Status.NORMAL;
        }
        run.current = this;
        run.reset(new LuaRun.Mark(top, 0, 0));
        status = Status.RUNNING;
        values = arguments;
        if (thread == null) {
            thread = Thread.ofVirtual().name("script coroutine").start(this::execute);
        } else {
            turn.release();
        }
        back.acquireUninterruptibly();
        top = run.top;
        run.reset(before);
        run.current = outer;
        if (outer != null) {
            outer.status = Status.RUNNING;
        }
        return switch (failure) {
            case null -> values;
            case RuntimeException error -> throw error;
            case ScriptStopped stopped -> throw stopped;
            case StackOverflowError _ -> throw run.error("stack overflow");
            case Throwable other -> throw new IllegalStateException("a coroutine failed", other);
        };
    }

    private void execute() {
        try {
            values = Results.all(function.call(run, values));
        } catch (Throwable thrown) { // the resuming coroutine gets it
            failure = thrown;
        }
        status = Status.DEAD;
        back.release();
    }

    /// Pauses the coroutine that calls this, until it is resumed.
    Object[] yield(Object[] given) {
        values = given;
        status = Status.SUSPENDED;
        back.release();
        turn.acquireUninterruptibly();
        if (ended) {
            throw new ScriptStopped("the script has ended");
        }
        return values;
    }

    /// Lets its thread end, with the run that it belongs to.
    void end() {
        if (thread != null && status == Status.SUSPENDED) {
            ended = true;
            turn.release();
        }
    }

    @Override
    public String toString() {
        return Objects.toString(status);
    }
}
