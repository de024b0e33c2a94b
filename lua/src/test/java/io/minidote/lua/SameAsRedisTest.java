package io.minidote.lua;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.LongStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every script has the outcome that it has in Redis, to the order of `pairs` and the words of
/// errors.
@Tag("slow")
class SameAsRedisTest {

    /// Shows any values as one string.
    private static final String SHOW =
            """
            local function show(v, depth) \
              if type(v) == 'number' then return string.format('%.17g', v) .. '~' .. tostring(v) end \
              if type(v) == 'string' then return string.format('%q', v) end \
              if type(v) == 'table' then if depth > 4 then return '...' end \
                local t = {} for k, x in pairs(v) do t[#t + 1] = show(k, depth + 1) .. '=' .. show(x, depth + 1) end \
                return '#' .. #v .. '{' .. table.concat(t, ',') .. '}' end \
              if type(v) == 'boolean' or type(v) == 'nil' then return tostring(v) end \
              return type(v) end \
            local function all(...) local t = {} for i = 1, select('#', ...) do t[i] = show((select(i, ...)), 0) end \
              return table.concat(t, ' ') end \
            return all(pcall(function(...) \
            """;

    private static final String END = "\nend))";

    /// More of them would say nothing new.
    private static final int MOST_DIFFERENCES = 40;

    private final RedisRandom random = new RedisRandom();

    private String run(String script) {
        try {
            var chunk = Chunk.parse(LuaString.ofLatin(SHOW + script + END), "user_script");
            var run = new LuaRun(globals(), LuaRun.Limits.USUAL, random, "");
            return ((LuaString) run.execute(chunk)).toString();
        } catch (LuaError error) {
            return "-" + ((LuaString) error.value()).toString();
        }
    }

    /// On a thread with room for as many calls as Lua allows.
    private List<String> runAll(List<String> scripts) throws Exception {
        var results = new FutureTask<>(() -> scripts.stream().map(this::run).toList());
        new Thread(null, results, "scripts", 64 << 20).start();
        return results.get();
    }

    private static LuaTable globals() {
        var globals = Globals.create();
        var guard = new LuaTable();
        guard.set(
                "__index",
                new Builtin(arguments -> {
                    throw arguments.error(
                            "Script attempted to access nonexistent global variable '%s'"
                                    .formatted(arguments.get(2)));
                }));
        globals.metatable(guard.seal());
        return globals.seal();
    }

    private static List<String> scripts() throws IOException {
        return List.of(
                Files.readString(Path.of("src/test/scripts/same.lua"), StandardCharsets.ISO_8859_1)
                        .split("\n--\n"));
    }

    @Test
    void scriptsEndAsInRedis(@TempDir Path folder) throws Exception {
        var scripts = scripts();
        assertThat(scripts).hasSizeGreaterThan(100);
        compare(scripts, folder);
    }

    /// `-Dminidote.scripts=100000` compares more, `-Dminidote.scripts.seed` others.
    @Test
    void randomScriptsEndAsInRedis(@TempDir Path folder) throws Exception {
        var first = Long.getLong("minidote.scripts.seed", 1);
        var count = Integer.getInteger("minidote.scripts", 2_000);
        compare(
                LongStream.range(first, first + count).mapToObj(RandomScripts::of).toList(),
                folder);
    }

    private void compare(List<String> scripts, Path folder) throws Exception {
        var results = runAll(scripts);
        var softly = new SoftAssertions();
        try (var redis = new RedisScripts(folder)) {
            for (var at = 0; at < scripts.size(); at++) {
                var script = scripts.get(at);
                var expected =
                        redis.run(SHOW + script + END)
                                .replace("-ERR Error compiling script (new function): ", "-");
                softly.assertThat(withoutAddresses(results.get(at)))
                        .as(script)
                        .isEqualTo(withoutAddresses(expected));
                if (softly.errorsCollected().size() > MOST_DIFFERENCES) {
                    break;
                }
            }
        }
        softly.assertAll();
    }

    /// The text of a table has its address, which differs in each run.
    private static String withoutAddresses(String result) {
        return result.replaceAll("table: 0x\\p{XDigit}+", "table: ADDRESS");
    }
}
