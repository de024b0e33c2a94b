package io.minidote.lua;

import io.minidote.lua.Statement.Variable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The local variables of one function while it is parsed.
final class LocalScope {

    private static final int MOST_VARIABLES = 200;
    private static final int MOST_CAPTURES = 60;

    private final @Nullable LocalScope outer;
    final Closure.Code code;
    private final int line;

    private final List<Variable> visible = new ArrayList<>();
    private final List<Integer> blocks = new ArrayList<>();
    private final List<Variable> parameters = new ArrayList<>();
    private final List<Closure.Capture> captures = new ArrayList<>();
    private final List<String> captured = new ArrayList<>();

    boolean isVariadic;
    boolean usesMore;
    int loops;

    /// The first zero among the constants of the function; null before it.
    @Nullable Double zero;

    LocalScope(@Nullable LocalScope outer, Closure.Code code, int line) {
        this.outer = outer;
        this.code = code;
        this.line = line;
    }

    /// Lua 5.1 keeps equal constants of a function once, and 0 equals -0. So all zeros in a
    /// function have the sign of its first one.
    Double pooled(Double number) {
        if (number != 0) {
            return number;
        }
        if (zero == null) {
            zero = number;
        }
        return zero;
    }

    void open() {
        blocks.add(visible.size());
    }

    void close() {
        var before = blocks.removeLast();
        while (visible.size() > before) {
            visible.removeLast();
        }
    }

    Variable declare(LuaString name, Lexer lexer) {
        if (visible.size() == MOST_VARIABLES) {
            throw tooMany(lexer, MOST_VARIABLES, "local variables");
        }
        var variable = new Variable(name.toString(), visible.size());
        visible.add(variable);
        code.slots = Math.max(code.slots, visible.size());
        return variable;
    }

    private LuaError tooMany(Lexer lexer, int limit, String things) {
        return lexer.plainError(
                "%s has more than %d %s"
                        .formatted(
                                line == 0 ? "main function" : "function at line " + line,
                                limit,
                                things));
    }

    /// A function that does not use `...` has the rest of its arguments in `arg`.
    void endParameters(Lexer lexer) {
        code.parameters = visible.size();
        code.variadic = isVariadic;
        parameters.addAll(visible);
        if (isVariadic) {
            parameters.add(declare(LuaString.of("arg"), lexer));
        }
    }

    Expression variable(LuaString name, int line) {
        var text = name.toString();
        var variable = find(text);
        if (variable != null) {
            return new Expression.Local(variable.slot, text);
        }
        var index = capture(text);
        return index < 0 ? new Expression.Global(name, line) : new Expression.Outer(index, text);
    }

    private @Nullable Variable find(String name) {
        for (var at = visible.size() - 1; at >= 0; at--) {
            if (visible.get(at).name.equals(name)) {
                return visible.get(at);
            }
        }
        return null;
    }

    /// The place of an outer variable among the cells of this function, or -1.
    private int capture(String name) {
        if (outer == null) {
            return -1;
        }
        var variable = outer.find(name);
        Closure.Capture capture;
        if (variable != null) {
            variable.captured = true;
            capture = new Closure.Capture(true, variable.slot);
        } else {
            var further = outer.capture(name);
            if (further < 0) {
                return -1;
            }
            capture = new Closure.Capture(false, further);
        }
        var known = captures.indexOf(capture);
        if (known >= 0 && captured.get(known).equals(name)) {
            return known;
        }
        if (captures.size() == MOST_CAPTURES) {
            throw LuaError.of(
                    "%s:%d: function at line %d has more than %d upvalues"
                            .formatted(code.chunk, line, line, MOST_CAPTURES));
        }
        captures.add(capture);
        captured.add(name);
        return captures.size() - 1;
    }

    void finish(Statement body) {
        code.body = body;
        code.captures = List.copyOf(captures);
        code.captured = new boolean[parameters.size()];
        for (var at = 0; at < code.captured.length; at++) {
            code.captured[at] = parameters.get(at).captured;
        }
        if (isVariadic && !parameters.isEmpty() && !usesMore) {
            code.argSlot = parameters.size() - 1;
        }
    }
}
