package io.minidote.doors.redis.script;

import io.minidote.doors.redis.command.Attempt;
import io.minidote.lua.LuaRun;
import io.minidote.lua.RedisRandom;
import io.minidote.lua.ScriptStopped;
import io.minidote.replica.Writing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The script that runs now, if any: how long it has been running, and its end from outside.
///
/// Scripts run on the thread of the replica that writes, so there is one at a time, and updates of
/// other clients wait for it. A script on another thread has a time limit, because that thread may
/// be the one that would read SCRIPT KILL.
public final class RunningScript {

    /// @param began as [System#nanoTime] says
    private record Current(LuaRun run, long began) {}

    /// The time for which the top level of a library may run. No time limit is shorter.
    private static final Duration LOADING = Duration.ofSeconds(1);

    private static final String CLOSED = "ERR the script was stopped, because the node stops";

    /// The runs with a time limit.
    private final Set<LuaRun> limited = ConcurrentHashMap.newKeySet();

    private volatile boolean isClosed;

    private volatile Duration timeout;
    final RedisRandom random = new RedisRandom();

    private volatile Optional<Current> current = Optional.empty();

    /// @param timeout `script.timeout`: how long one may run before other clients are told that it
    ///   does
    public RunningScript(Duration timeout) {
        this.timeout = timeout;
    }

    public Duration timeout() {
        return timeout;
    }

    public void timeout(Duration chosen) {
        timeout = chosen;
    }

    /// Runs a script in a transaction.
    <T> T during(Writing writing, LuaRun run, Supplier<T> script) {
        if (Attempt.isInteractive(writing)) {
            var limit = timeout.compareTo(LOADING) > 0 ? timeout : LOADING;
            return within(
                    limit,
                    "a script in an interactive transaction ran for longer than script.timeout",
                    run,
                    script);
        }
        current = Optional.of(new Current(run, System.nanoTime()));
        try {
            stopIfClosed(run);
            return script.get();
        } finally {
            current = Optional.empty();
        }
    }

    /// Runs the top level of a library, on any thread.
    <T> T loading(LuaRun run, Supplier<T> library) {
        return within(LOADING, "FUNCTION LOAD timeout", run, library);
    }

    private <T> T within(Duration limit, String why, LuaRun run, Supplier<T> script) {
        var alarm =
                ForkJoinPool.commonPool()
                        .schedule(
                                () -> run.stop(new ScriptStopped(why)),
                                limit.toNanos(),
                                TimeUnit.NANOSECONDS);
        limited.add(run);
        try {
            stopIfClosed(run);
            return script.get();
        } finally {
            limited.remove(run);
            alarm.cancel(false);
        }
    }

    private void stopIfClosed(LuaRun run) {
        if (isClosed) {
            run.stop(new ScriptStopped(CLOSED));
        }
    }

    /// Stops the running scripts and all later ones.
    public void close() {
        isClosed = true;
        var _ = stop(CLOSED);
    }

    /// Whether one has been running for too long.
    public boolean isBusy() {
        return current.filter(each -> System.nanoTime() - each.began() > timeout.toNanos())
                .isPresent();
    }

    /// @return whether there was one
    boolean kill() {
        return stop("ERR Script killed by user with SCRIPT KILL.");
    }

    private boolean stop(String why) {
        var running = new ArrayList<>(limited);
        current.ifPresent(each -> running.add(each.run()));
        running.forEach(run -> run.stop(new ScriptStopped(why)));
        return !running.isEmpty();
    }
}
