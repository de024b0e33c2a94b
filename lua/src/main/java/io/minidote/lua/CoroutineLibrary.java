package io.minidote.lua;

import java.util.Locale;

/// `coroutine`
final class CoroutineLibrary {

    static final LuaTable TABLE =
            new LuaLibrary()
                    .function("create", CoroutineLibrary::create)
                    .function("resume", CoroutineLibrary::resume)
                    .function("running", CoroutineLibrary::running)
                    .function("status", a -> LuaString.of(name(coroutine(a))))
                    .function("wrap", CoroutineLibrary::wrap)
                    .function("yield", CoroutineLibrary::pause)
                    .seal();

    private CoroutineLibrary() {}

    private static Coroutine coroutine(Arguments arguments) {
        if (arguments.get(1) instanceof Coroutine coroutine) {
            return coroutine;
        }
        throw arguments.bad(1, "coroutine expected");
    }

    private static Coroutine create(Arguments arguments) {
        if (arguments.get(1) instanceof Closure function) {
            arguments.run.allocate(1_000);
            return new Coroutine(arguments.run, function);
        }
        throw arguments.bad(1, "Lua function expected");
    }

    private static String name(Coroutine coroutine) {
        return coroutine.status().name().toLowerCase(Locale.ROOT);
    }

    private static Object resume(Arguments arguments) {
        var coroutine = coroutine(arguments);
        if (coroutine.status() != Coroutine.Status.SUSPENDED) {
            return Results.of(
                    Boolean.FALSE,
                    LuaString.of("cannot resume %s coroutine".formatted(name(coroutine))));
        }
        try {
            return Results.of(
                    Operators.before(
                            Boolean.TRUE, coroutine.resume(Results.after(arguments.all(), 1))));
        } catch (LuaError error) {
            return Results.of(Boolean.FALSE, error.value());
        }
    }

    private static Object running(Arguments arguments) {
        var current = arguments.run.current;
        return current == null ? Nil.NIL : current;
    }

    private static Object wrap(Arguments arguments) {
        var coroutine = create(arguments);
        return new Builtin(call -> {
            if (coroutine.status() != Coroutine.Status.SUSPENDED) {
                throw call.error("cannot resume %s coroutine".formatted(name(coroutine)));
            }
            try {
                return Results.of(coroutine.resume(call.all()));
            } catch (LuaError error) {
                throw LuaValues.isText(error.value())
                        ? call.error(LuaValues.text(error.value()).toString())
                        : error;
            }
        });
    }

    private static Object pause(Arguments arguments) {
        var current = arguments.run.current;
        if (current == null || arguments.run.isCalledBack()) {
            throw arguments.run.failure("attempt to yield across metamethod/C-call boundary");
        }
        return Results.of(current.yield(arguments.all()));
    }
}
