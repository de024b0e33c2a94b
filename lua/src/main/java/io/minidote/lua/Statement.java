package io.minidote.lua;

import static io.minidote.lua.Nil.NIL;

import java.util.List;
import java.util.Objects;

/// A node of the tree that does something.
abstract class Statement {

    /// @return a [Signal], or the values that the function returns
    abstract Object execute(CallFrame frame);

    static final Statement NOTHING = new Block(List.of());

    static final class Block extends Statement {
        private final Statement[] statements;

        Block(List<Statement> statements) {
            this.statements = statements.toArray(Statement[]::new);
        }

        @Override
        Object execute(CallFrame frame) {
            for (var statement : statements) {
                var outcome = statement.execute(frame);
                if (outcome != Signal.NEXT) {
                    return outcome;
                }
            }
            return Signal.NEXT;
        }
    }

    /// A local variable in the making. Whether inner functions use it is known when its function
    /// has been parsed.
    static final class Variable {
        final String name;
        final int slot;
        boolean captured;

        Variable(String name, int slot) {
            this.name = name;
            this.slot = slot;
        }

        void begin(CallFrame frame, Object value) {
            frame.slots[slot] = captured ? new Cell(value) : value;
        }
    }

    static final class Declaration extends Statement {
        private final Variable[] variables;
        private final Expression[] values;

        Declaration(List<Variable> variables, Expression[] values) {
            this.variables = variables.toArray(Variable[]::new);
            this.values = values;
        }

        @Override
        Object execute(CallFrame frame) {
            if (variables.length == 1 && values.length == 1) {
                variables[0].begin(frame, values[0].evaluate(frame));
                return Signal.NEXT;
            }
            var given = Expression.evaluateAll(values, frame);
            for (var at = 0; at < variables.length; at++) {
                variables[at].begin(frame, at < given.length ? given[at] : NIL);
            }
            return Signal.NEXT;
        }
    }

    /// `local function f`, which can call itself.
    static final class LocalFunction extends Statement {
        private final Variable variable;
        private final Expression function;

        LocalFunction(Variable variable, Expression function) {
            this.variable = variable;
            this.function = function;
        }

        @Override
        Object execute(CallFrame frame) {
            variable.begin(frame, NIL);
            var value = function.evaluate(frame);
            if (frame.slots[variable.slot] instanceof Cell cell) {
                cell.value = value;
            } else {
                frame.slots[variable.slot] = value;
            }
            return Signal.NEXT;
        }
    }

    static final class Assignment extends Statement {
        private final Expression target;
        private final Expression value;
        private final int line;

        Assignment(Expression target, Expression value, int line) {
            this.target = target;
            this.value = value;
            this.line = line;
        }

        @Override
        Object execute(CallFrame frame) {
            if (target instanceof Expression.Index index) {
                var table = index.table.evaluate(frame);
                var key = index.key.evaluate(frame);
                store(frame, index, table, key, value.evaluate(frame), line);
            } else {
                store(frame, target, value.evaluate(frame), line);
            }
            return Signal.NEXT;
        }

        static void store(CallFrame frame, Expression target, Object value, int line) {
            switch (target) {
                case Expression.Local local -> {
                    if (frame.slots[local.slot] instanceof Cell cell) {
                        cell.value = value;
                    } else {
                        frame.slots[local.slot] = value;
                    }
                }
                case Expression.Outer outer -> outer.cell(frame).value = value;
                case Expression.Global global -> {
                    frame.line = line;
                    Operators.set(frame.run, frame.run.globals(), global.name, value);
                }
                default -> throw new IllegalStateException("only variables are assigned to");
            }
        }

        static void store(
                CallFrame frame,
                Expression.Index target,
                Object table,
                Object key,
                Object value,
                int line) {
            frame.line = line;
            if (table instanceof LuaTable into && into.metatable() == null) {
                Operators.setRaw(frame.run, into, key, value);
            } else if (table instanceof LuaTable) {
                Operators.set(frame.run, table, key, value);
            } else {
                throw frame.error(line, "attempt to index " + target.table.describe(table));
            }
        }
    }

    /// `a, b[i] = x, y`: all is evaluated before the first is assigned, from the last one on.
    static final class Assignments extends Statement {
        private final Expression[] targets;
        private final Expression[] values;
        private final int line;

        Assignments(List<Expression> targets, Expression[] values, int line) {
            this.targets = targets.toArray(Expression[]::new);
            this.values = values;
            this.line = line;
        }

        @Override
        Object execute(CallFrame frame) {
            var places = new Object[2 * targets.length];
            for (var at = 0; at < targets.length; at++) {
                if (targets[at] instanceof Expression.Index index) {
                    places[2 * at] = index.table.evaluate(frame);
                    places[2 * at + 1] = index.key.evaluate(frame);
                }
            }
            var given = Expression.evaluateAll(values, frame);
            for (var at = targets.length - 1; at >= 0; at--) {
                var value = at < given.length ? given[at] : NIL;
                if (targets[at] instanceof Expression.Index index) {
                    Assignment.store(frame, index, places[2 * at], places[2 * at + 1], value, line);
                } else {
                    Assignment.store(frame, targets[at], value, line);
                }
            }
            return Signal.NEXT;
        }
    }

    static final class CallStatement extends Statement {
        private final LuaCall call;

        CallStatement(LuaCall call) {
            this.call = call;
        }

        @Override
        Object execute(CallFrame frame) {
            var _ = call.evaluateAll(frame);
            return Signal.NEXT;
        }
    }

    static final class If extends Statement {
        private final Expression[] conditions;
        private final Statement[] blocks;

        /// @param blocks one for each condition, and perhaps one more for `else`
        If(List<Expression> conditions, List<Statement> blocks) {
            this.conditions = conditions.toArray(Expression[]::new);
            this.blocks = blocks.toArray(Statement[]::new);
        }

        @Override
        Object execute(CallFrame frame) {
            for (var at = 0; at < conditions.length; at++) {
                if (conditions[at].test(frame)) {
                    return blocks[at].execute(frame);
                }
            }
            return blocks.length > conditions.length
                    ? blocks[conditions.length].execute(frame)
                    : Signal.NEXT;
        }
    }

    static final class While extends Statement {
        private final Expression condition;
        private final Statement body;

        While(Expression condition, Statement body) {
            this.condition = condition;
            this.body = body;
        }

        @Override
        Object execute(CallFrame frame) {
            while (condition.test(frame)) {
                frame.run.step();
                var outcome = body.execute(frame);
                if (outcome == Signal.BREAK) {
                    break;
                } else if (outcome != Signal.NEXT) {
                    return outcome;
                }
            }
            return Signal.NEXT;
        }
    }

    static final class Repeat extends Statement {
        private final Statement body;
        private final Expression condition;

        Repeat(Statement body, Expression condition) {
            this.body = body;
            this.condition = condition;
        }

        @Override
        Object execute(CallFrame frame) {
            do {
                frame.run.step();
                var outcome = body.execute(frame);
                if (outcome == Signal.BREAK) {
                    break;
                } else if (outcome != Signal.NEXT) {
                    return outcome;
                }
            } while (!condition.test(frame));
            return Signal.NEXT;
        }
    }

    /// `for i = from, to, step do`
    static final class Count extends Statement {
        private final Variable variable;
        private final Expression from;
        private final Expression to;
        private final Expression step;
        private final Statement body;
        private final int line;

        Count(
                Variable variable,
                Expression from,
                Expression to,
                Expression step,
                Statement body,
                int line) {
            this.variable = variable;
            this.from = from;
            this.to = to;
            this.step = step;
            this.body = body;
            this.line = line;
        }

        @Override
        Object execute(CallFrame frame) {
            var first = from.evaluate(frame);
            var last = to.evaluate(frame);
            var stride = step.evaluate(frame);
            var start = number(frame, first, "'for' initial value");
            var limit = number(frame, last, "'for' limit");
            var by = number(frame, stride, "'for' step");
            for (var at = start; by > 0 ? at <= limit : limit <= at; at += by) {
                frame.run.step();
                variable.begin(frame, at);
                var outcome = body.execute(frame);
                if (outcome == Signal.BREAK) {
                    break;
                } else if (outcome != Signal.NEXT) {
                    return outcome;
                }
            }
            return Signal.NEXT;
        }

        private double number(CallFrame frame, Object value, String name) {
            if (LuaValues.number(value) instanceof Double number) {
                return number;
            }
            throw frame.error(line, name + " must be a number");
        }
    }

    /// `for k, v in … do`
    static final class Each extends Statement {
        private final Variable[] variables;
        private final Expression[] iterator;
        private final Statement body;
        private final int line;

        Each(List<Variable> variables, Expression[] iterator, Statement body, int line) {
            this.variables = variables.toArray(Variable[]::new);
            this.iterator = iterator;
            this.body = body;
            this.line = line;
        }

        @Override
        Object execute(CallFrame frame) {
            var given = Expression.evaluateAll(iterator, frame);
            var next = given.length > 0 ? given[0] : NIL;
            var state = given.length > 1 ? given[1] : NIL;
            var control = given.length > 2 ? given[2] : NIL;
            while (true) {
                frame.run.step();
                frame.line = line;
                if (!(next instanceof LuaFunction)
                        && Operators.metamethod(next, Operators.CALL) == NIL) {
                    throw frame.error(
                            line, "attempt to call a %s value".formatted(LuaValues.type(next)));
                }
                var values = Operators.call(frame.run, next, new Object[] {state, control});
                control = Results.first(values);
                if (control == NIL) {
                    return Signal.NEXT;
                }
                variables[0].begin(frame, control);
                for (var at = 1; at < variables.length; at++) {
                    variables[at].begin(
                            frame,
                            values instanceof Results(var all) && at < all.length ? all[at] : NIL);
                }
                var outcome = body.execute(frame);
                if (outcome == Signal.BREAK) {
                    return Signal.NEXT;
                } else if (outcome != Signal.NEXT) {
                    return outcome;
                }
            }
        }
    }

    static final class Break extends Statement {
        @Override
        Object execute(CallFrame frame) {
            return Signal.BREAK;
        }
    }

    static final class Return extends Statement {
        private final Expression[] values;

        Return(Expression[] values) {
            this.values = values;
        }

        @Override
        Object execute(CallFrame frame) {
            if (values.length == 1) {
                return values[0] instanceof LuaCall call
                        ? call.callLast(frame)
                        : Objects.requireNonNull(values[0]).evaluateAll(frame);
            }
            return Results.of(Expression.evaluateAll(values, frame));
        }
    }
}
