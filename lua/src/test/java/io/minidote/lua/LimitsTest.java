package io.minidote.lua;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// No script keeps its thread for ever, or takes more memory than it may.
@Tag("slow")
class LimitsTest {

    private static final long MIB = 1 << 20;

    private static LuaRun run() {
        return new LuaRun(
                Globals.create().seal(), new LuaRun.Limits(16 * MIB, 10), new RedisRandom(), "");
    }

    private static Object execute(String script) throws Exception {
        return execute(run(), script);
    }

    private static Object execute(LuaRun run, String script) throws Exception {
        var result =
                new FutureTask<>(
                        () -> run.execute(Chunk.parse(LuaString.of(script), "user_script")));
        new Thread(null, result, "script", 64 * MIB).start();
        try {
            return result.get(30, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw (Exception) e.getCause();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "while true do end",
                "repeat until false",
                "for i = 1, 1/0 do end",
                "local function f() return f() end return f()",
                "while true do pcall(error) end",
                "pcall(function() while true do end end) return 1",
                "local c = coroutine.wrap(function() while true do end end) c()",
                "return ('a'):rep(40):find(('a*'):rep(20) .. 'b')",
                "local t = setmetatable({}, {__index = function(t, k) return t[k + 1] end}) while true do pcall(function() return t[1] end) end",
            })
    void endlessScriptsStop(String script) {
        var run = run();
        run.stop(new ScriptStopped("told to"));
        assertThatThrownBy(() -> execute(run, script))
                .isInstanceOf(ScriptStopped.class)
                .hasMessage("told to");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local t = {} for i = 1, 1e9 do t[i] = i end",
                "local t = {} for i = 1, 1e9 do t['k' .. i] = i end",
                "local s = 'x' while true do s = s .. s end",
                "return ('x'):rep(1e9)",
                "return ('x'):rep(1e6):gsub('x', ('y'):rep(1000))",
                "local t = {} while true do t = {t, t} end",
                "local t = {} for i = 1, 1e6 do t[i] = ('x'):rep(1000) .. i end",
                "return table.concat({('x'):rep(9e6), ('x'):rep(9e6)})",
                "local f = function() end while true do local g = f f = function() return g end end",
                "return string.format('%s%s', ('x'):rep(9e6), ('x'):rep(9e6))",
                "return cjson.encode({('x'):rep(9e6), ('x'):rep(9e6)})",
            })
    void greedyScriptsStop(String script) {
        assertThatThrownBy(() -> execute(script))
                .isInstanceOf(ScriptStopped.class)
                .hasMessage("not enough memory");
    }

    @Test
    void garbageDoesNotCount() throws Exception {
        assertThat(execute("local s for i = 1, 300000 do s = ('x'):rep(1000) .. i end return #s"))
                .isEqualTo(1006.0);
    }

    @Test
    void coroutinesAreLimited() throws Exception {
        assertThat(
                        execute(
                                "local t = {} return select(2, pcall(function() for i = 1, 100 do t[i] = coroutine.wrap(function() coroutine.yield() end) t[i]() end end))"))
                .hasToString("user_script:1: too many coroutines: at most 10");
    }

    @Test
    void deepRecursionIsAnError() throws Exception {
        assertThat(
                        execute(
                                "local function f(n) return 1 + f(n + 1) end return select(2, pcall(f, 1))"))
                .hasToString("user_script:1: stack overflow");
        assertThat(
                        execute(
                                "return select(2, pcall(string.find, ('a'):rep(300000), ('a?'):rep(300000) .. 'b'))"))
                .hasToString("pattern too complex");
    }

    @Test
    void nothingStaysBehind() throws Exception {
        assertThatThrownBy(() -> execute("string.len = nil")).isInstanceOf(LuaError.class);
        assertThatThrownBy(() -> execute("getmetatable('').__index = nil"))
                .isInstanceOf(LuaError.class);
        assertThatThrownBy(() -> execute("rawset(_G, 'x', 1)")).isInstanceOf(LuaError.class);
        assertThat(execute("return loadstring('\\27Lua')")).isEqualTo(Nil.NIL);
    }
}
