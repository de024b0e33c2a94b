package io.minidote.lua;

import static io.minidote.lua.Nil.NIL;

import org.jspecify.annotations.Nullable;

/// `f(…)`, or `object:method(…)`, where the object is the first argument.
final class LuaCall extends Expression {

    private final Expression function;
    private final @Nullable LuaString method;
    private final Expression[] arguments;
    private final int line;

    LuaCall(Expression function, @Nullable LuaString method, Expression[] arguments, int line) {
        this.function = function;
        this.method = method;
        this.arguments = arguments;
        this.line = line;
    }

    boolean isMethod() {
        return method != null;
    }

    /// What errors call the function.
    @Nullable String name() {
        if (method != null) {
            return method.toString();
        }
        var description = function.description();
        return description.isEmpty()
                ? null
                : description.substring(description.indexOf('\'') + 1, description.length() - 1);
    }

    @Override
    boolean isMultiple() {
        return true;
    }

    @Override
    Object evaluate(CallFrame frame) {
        return Results.first(evaluateAll(frame));
    }

    @Override
    Object evaluateAll(CallFrame frame) {
        var callee = function.evaluate(frame);
        Object[] given;
        if (method == null) {
            given = evaluateAll(arguments, frame);
        } else {
            var self = callee;
            callee = method(frame, self);
            given = withSelf(self, frame);
        }
        return call(frame, callee, given);
    }

    private Object call(CallFrame frame, Object callee, Object[] given) {
        frame.line = line;
        if (callee instanceof Closure closure) {
            return closure.call(frame.run, given);
        } else if (callee instanceof LuaFunction builtin) {
            frame.call = this;
            var result = builtin.call(frame.run, given);
            frame.call = null;
            return result;
        }
        if (Operators.metamethod(callee, Operators.CALL) instanceof LuaFunction handler) {
            return call(frame, handler, Operators.before(callee, given));
        }
        throw frame.error(line, "attempt to call " + describeCallee(callee));
    }

    /// Leaves the call of a script's function to [Closure#call], and does any other.
    Object callLast(CallFrame frame) {
        var callee = function.evaluate(frame);
        Object[] given;
        if (method == null) {
            given = evaluateAll(arguments, frame);
        } else {
            var self = callee;
            callee = method(frame, self);
            given = withSelf(self, frame);
        }
        if (callee instanceof Closure closure) {
            frame.run.next = closure;
            frame.run.nextArguments = given;
            return Signal.TAIL_CALL;
        }
        return call(frame, callee, given);
    }

    private Object method(CallFrame frame, Object self) {
        if (self instanceof LuaTable fields) {
            var value = fields.get(method == null ? NIL : method);
            if (value != NIL) {
                return value;
            }
        } else if (!Operators.canIndex(self)) {
            throw frame.error(line, "attempt to index " + function.describe(self));
        }
        frame.line = line;
        return Operators.index(frame.run, self, method == null ? NIL : method);
    }

    private Object[] withSelf(Object self, CallFrame frame) {
        return Operators.before(self, evaluateAll(arguments, frame));
    }

    private String describeCallee(Object callee) {
        return method == null
                ? function.describe(callee)
                : "method '%s' (a %s value)".formatted(method, LuaValues.type(callee));
    }
}
