package io.minidote.lua;

import static io.minidote.lua.Nil.NIL;

import java.util.ArrayList;
import java.util.List;

/// A node of the tree that gives a value.
abstract class Expression {

    /// Its value; of several, the first.
    abstract Object evaluate(CallFrame frame);

    /// All its values, where it may have none or several.
    Object evaluateAll(CallFrame frame) {
        return evaluate(frame);
    }

    boolean isMultiple() {
        return false;
    }

    boolean test(CallFrame frame) {
        return LuaValues.isTrue(evaluate(frame));
    }

    /// What an error calls the value: `local 'x'`; empty where it has no name.
    String description() {
        return "";
    }

    /// "a nil value" with its name before it.
    final String describe(Object value) {
        var name = description();
        return name.isEmpty()
                ? "a %s value".formatted(LuaValues.type(value))
                : "%s (a %s value)".formatted(name, LuaValues.type(value));
    }

    /// The values of several expressions; the last one may have any number.
    static Object[] evaluateAll(Expression[] expressions, CallFrame frame) {
        var count = expressions.length;
        if (count == 0) {
            return Results.NONE.values();
        }
        var last = count - 1;
        var values = new Object[count];
        for (var at = 0; at < last; at++) {
            values[at] = expressions[at].evaluate(frame);
        }
        if (expressions[last].isMultiple()) {
            return Results.append(values, last, expressions[last].evaluateAll(frame));
        }
        values[last] = expressions[last].evaluate(frame);
        return values;
    }

    static final class Constant extends Expression {
        final Object value;

        Constant(Object value) {
            this.value = value;
        }

        @Override
        Object evaluate(CallFrame frame) {
            return value;
        }
    }

    static final class Local extends Expression {
        final int slot;
        private final String name;

        Local(int slot, String name) {
            this.slot = slot;
            this.name = name;
        }

        @Override
        Object evaluate(CallFrame frame) {
            var value = frame.slots[slot];
            return value instanceof Cell cell ? cell.value : value;
        }

        @Override
        String description() {
            return "local '%s'".formatted(name);
        }
    }

    /// A variable of an outer function.
    static final class Outer extends Expression {
        final int index;
        private final String name;

        Outer(int index, String name) {
            this.index = index;
            this.name = name;
        }

        @Override
        Object evaluate(CallFrame frame) {
            return cell(frame).value;
        }

        Cell cell(CallFrame frame) {
            return java.util.Objects.requireNonNull(frame.function).cells[index];
        }

        @Override
        String description() {
            return "upvalue '%s'".formatted(name);
        }
    }

    static final class Global extends Expression {
        final LuaString name;
        final int line;

        Global(LuaString name, int line) {
            this.name = name;
            this.line = line;
        }

        @Override
        Object evaluate(CallFrame frame) {
            var value = frame.run.globals().get(name);
            if (value != NIL) {
                return value;
            }
            frame.line = line;
            return Operators.index(frame.run, frame.run.globals(), name);
        }

        @Override
        String description() {
            return "global '%s'".formatted(name);
        }
    }

    static final class Index extends Expression {
        final Expression table;
        final Expression key;
        final int line;

        Index(Expression table, Expression key, int line) {
            this.table = table;
            this.key = key;
            this.line = line;
        }

        @Override
        Object evaluate(CallFrame frame) {
            return get(frame, table.evaluate(frame), key.evaluate(frame));
        }

        Object get(CallFrame frame, Object from, Object at) {
            if (from instanceof LuaTable fields) {
                var value = fields.get(at);
                if (value != NIL || fields.metatable() == null) {
                    return value;
                }
            } else if (!Operators.canIndex(from)) {
                throw frame.error(line, "attempt to index " + table.describe(from));
            }
            frame.line = line;
            return Operators.index(frame.run, from, at);
        }

        @Override
        String description() {
            return key instanceof Constant constant && constant.value instanceof LuaString name
                    ? "field '%s'".formatted(name)
                    : "";
        }
    }

    /// `...`
    static final class More extends Expression {
        @Override
        Object evaluate(CallFrame frame) {
            return frame.more.length == 0 ? NIL : frame.more[0];
        }

        @Override
        Object evaluateAll(CallFrame frame) {
            return Results.of(frame.more);
        }

        @Override
        boolean isMultiple() {
            return true;
        }
    }

    /// Keeps only the first value of what is inside.
    static final class Parentheses extends Expression {
        private final Expression inside;

        Parentheses(Expression inside) {
            this.inside = inside;
        }

        @Override
        Object evaluate(CallFrame frame) {
            return inside.evaluate(frame);
        }

        @Override
        String description() {
            return inside instanceof LuaCall ? "" : inside.description();
        }
    }

    static final class And extends Expression {
        private final Expression left;
        private final Expression right;

        And(Expression left, Expression right) {
            this.left = left;
            this.right = right;
        }

        @Override
        Object evaluate(CallFrame frame) {
            var value = left.evaluate(frame);
            return LuaValues.isTrue(value) ? right.evaluate(frame) : value;
        }

        @Override
        boolean test(CallFrame frame) {
            return left.test(frame) && right.test(frame);
        }
    }

    static final class Or extends Expression {
        private final Expression left;
        private final Expression right;

        Or(Expression left, Expression right) {
            this.left = left;
            this.right = right;
        }

        @Override
        Object evaluate(CallFrame frame) {
            var value = left.evaluate(frame);
            return LuaValues.isTrue(value) ? value : right.evaluate(frame);
        }

        @Override
        boolean test(CallFrame frame) {
            return left.test(frame) || right.test(frame);
        }
    }

    static final class Not extends Expression {
        private final Expression operand;

        Not(Expression operand) {
            this.operand = operand;
        }

        @Override
        Object evaluate(CallFrame frame) {
            return LuaValues.truth(!operand.test(frame));
        }

        @Override
        boolean test(CallFrame frame) {
            return !operand.test(frame);
        }
    }

    static final class Comparison extends Expression {
        enum Operator {
            EQUAL,
            NOT_EQUAL,
            LESS,
            AT_MOST,
            GREATER,
            AT_LEAST
        }

        private final Operator operator;
        private final Expression left;
        private final Expression right;
        private final int line;

        Comparison(Operator operator, Expression left, Expression right, int line) {
            this.operator = operator;
            this.left = left;
            this.right = right;
            this.line = line;
        }

        @Override
        Object evaluate(CallFrame frame) {
            return LuaValues.truth(test(frame));
        }

        @Override
        boolean test(CallFrame frame) {
            var a = left.evaluate(frame);
            var b = right.evaluate(frame);
            if (a instanceof Double x && b instanceof Double y) {
                return compare(x, y);
            }
            frame.line = line;
            return switch (operator) {
                case EQUAL -> Operators.equal(frame.run, a, b);
                case NOT_EQUAL -> !Operators.equal(frame.run, a, b);
                case LESS -> Operators.less(frame.run, a, b);
                case AT_MOST -> Operators.atMost(frame.run, a, b);
                case GREATER -> Operators.less(frame.run, b, a);
                case AT_LEAST -> Operators.atMost(frame.run, b, a);
            };
        }

        private boolean compare(double a, double b) {
            return switch (operator) {
                case EQUAL -> a == b;
                case NOT_EQUAL -> a != b;
                case LESS -> a < b;
                case AT_MOST -> a <= b;
                case GREATER -> a > b;
                case AT_LEAST -> a >= b;
            };
        }
    }

    static final class Arithmetic extends Expression {
        private final Operators.Operator operator;
        private final Expression left;
        private final Expression right;
        private final int line;

        Arithmetic(Operators.Operator operator, Expression left, Expression right, int line) {
            this.operator = operator;
            this.left = left;
            this.right = right;
            this.line = line;
        }

        @Override
        Object evaluate(CallFrame frame) {
            var a = left.evaluate(frame);
            var b = right.evaluate(frame);
            if (a instanceof Double x && b instanceof Double y) {
                return operator.of(x, y);
            }
            frame.line = line;
            var result = Operators.arithmetic(frame.run, operator, a, b);
            if (result != Signal.NEXT) {
                return result;
            }
            var wrong = LuaValues.number(a) == NIL ? left.describe(a) : right.describe(b);
            throw frame.error(line, "attempt to perform arithmetic on " + wrong);
        }
    }

    static final class Minus extends Expression {
        private final Expression operand;
        private final int line;

        Minus(Expression operand, int line) {
            this.operand = operand;
            this.line = line;
        }

        @Override
        Object evaluate(CallFrame frame) {
            var value = operand.evaluate(frame);
            if (value instanceof Double number) {
                return Numbers.negate(number);
            }
            frame.line = line;
            var result = Operators.minus(frame.run, value);
            if (result != Signal.NEXT) {
                return result;
            }
            throw frame.error(line, "attempt to perform arithmetic on " + operand.describe(value));
        }
    }

    static final class Length extends Expression {
        private final Expression operand;
        private final int line;

        Length(Expression operand, int line) {
            this.operand = operand;
            this.line = line;
        }

        @Override
        Object evaluate(CallFrame frame) {
            return switch (operand.evaluate(frame)) {
                case LuaTable table -> (double) table.length();
                case LuaString string -> (double) string.length();
                case Object other ->
                        throw frame.error(
                                line, "attempt to get length of " + operand.describe(other));
            };
        }
    }

    /// `a .. b .. c`, joined at once where all are strings or numbers.
    static final class Concatenation extends Expression {
        private final Expression[] operands;
        private final int line;

        Concatenation(List<Expression> operands, int line) {
            this.operands = operands.toArray(Expression[]::new);
            this.line = line;
        }

        /// `a .. b .. c` groups from the right, so the right side may have several operands.
        static Concatenation of(Expression left, Expression right, int line) {
            var operands = new ArrayList<Expression>();
            operands.add(left);
            if (right instanceof Concatenation more) {
                operands.addAll(List.of(more.operands));
            } else {
                operands.add(right);
            }
            return new Concatenation(operands, line);
        }

        @Override
        Object evaluate(CallFrame frame) {
            var values = new Object[operands.length];
            for (var at = 0; at < values.length; at++) {
                values[at] = operands[at].evaluate(frame);
            }
            frame.line = line;
            var right = values.length;
            while (right > 1) {
                var first = right;
                while (first > 0 && LuaValues.isText(values[first - 1])) {
                    first--;
                }
                if (first <= right - 2) {
                    values[first] = Operators.join(frame.run, values, first, right);
                    right = first + 1;
                } else {
                    var a = values[right - 2];
                    var b = values[right - 1];
                    var result = Operators.concatenate(frame.run, a, b);
                    if (result == Signal.NEXT) {
                        var wrong =
                                LuaValues.isText(a)
                                        ? operands[right - 1].describe(b)
                                        : operands[right - 2].describe(a);
                        throw frame.error(line, "attempt to concatenate " + wrong);
                    }
                    values[right - 2] = result;
                    right--;
                }
            }
            return values[0];
        }
    }

    static final class FunctionExpression extends Expression {
        private final Closure.Code code;

        FunctionExpression(Closure.Code code) {
            this.code = code;
        }

        @Override
        Object evaluate(CallFrame frame) {
            var captures = code.captures;
            var cells = new Cell[captures.size()];
            for (var at = 0; at < cells.length; at++) {
                var capture = captures.get(at);
                cells[at] =
                        capture.local()
                                ? (Cell) frame.slots[capture.index()]
                                : java.util.Objects.requireNonNull(frame.function)
                                        .cells[capture.index()];
            }
            frame.run.allocate(40 + 24L * cells.length);
            return new Closure(code, cells);
        }
    }

    /// `{…}`. The sizes it begins with, and the order in which items are put in, are Lua's: they
    /// show in `pairs` and `#`.
    static final class TableExpression extends Expression {

        /// Items go into the table in groups of so many.
        private static final int GROUP = 50;

        /// @param key nothing for an item of the list
        record Item(@org.jspecify.annotations.Nullable Expression key, Expression value) {}

        private final List<Item> items;
        private final int arraySize;
        private final int hashSize;
        private final int line;

        TableExpression(List<Item> items, int line) {
            this.items = List.copyOf(items);
            this.line = line;
            var listed = (int) items.stream().filter(item -> item.key() == null).count();
            hashSize = rounded(items.size() - listed);
            var open =
                    !items.isEmpty()
                            && items.getLast().key() == null
                            && items.getLast().value().isMultiple();
            arraySize = rounded(open ? listed - 1 : listed);
        }

        /// The sizes are written with three digits of two: others are rounded up.
        private static int rounded(int size) {
            var mantissa = size;
            var exponent = 0;
            while (mantissa >= 16) {
                mantissa = (mantissa + 1) >> 1;
                exponent++;
            }
            return mantissa << exponent;
        }

        @Override
        Object evaluate(CallFrame frame) {
            var table = new LuaTable(arraySize, hashSize);
            frame.run.allocate(64 + 24L * items.size());
            var pending = new Object[Math.min(GROUP, arraySize + 1)];
            var waiting = 0;
            var done = 0;
            for (var at = 0; at < items.size(); at++) {
                var item = items.get(at);
                var key = item.key();
                if (waiting == GROUP) {
                    store(table, done, pending, waiting);
                    done += waiting;
                    waiting = 0;
                }
                if (key != null) {
                    var name = key.evaluate(frame);
                    var value = item.value().evaluate(frame);
                    if (name == NIL || name instanceof Double number && number.isNaN()) {
                        throw frame.error(line, "table index is " + (name == NIL ? "nil" : "NaN"));
                    }
                    table.set(name, value);
                } else if (at == items.size() - 1 && item.value().isMultiple()) {
                    var rest = Results.append(pending, waiting, item.value().evaluateAll(frame));
                    frame.run.allocate(24L * rest.length);
                    store(table, done, rest, rest.length);
                    return table;
                } else {
                    pending[waiting++] = item.value().evaluate(frame);
                }
            }
            store(table, done, pending, waiting);
            return table;
        }

        private static void store(LuaTable table, int done, Object[] values, int count) {
            table.growArray(done + count);
            for (var at = count; at > 0; at--) {
                table.set(done + at, values[at - 1]);
            }
        }
    }
}
