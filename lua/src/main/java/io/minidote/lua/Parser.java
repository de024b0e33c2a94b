package io.minidote.lua;

import io.minidote.lua.Expression.Comparison;
import io.minidote.lua.Expression.Constant;
import io.minidote.lua.Expression.TableExpression;
import io.minidote.lua.Lexer.Kind;
import io.minidote.lua.Operators.Operator;
import java.util.ArrayList;

/// Turns a script into a tree, by recursive descent.
final class Parser {

    private static final int DEEPEST = 200;
    private static final int UNARY_PRIORITY = 8;

    private final Lexer lexer;
    private final String chunk;
    private LocalScope scope;
    private int depth;

    Parser(Lexer lexer, String chunk) {
        this.chunk = chunk;
        this.lexer = lexer;
        scope = new LocalScope(null, new Closure.Code(chunk), 0);
    }

    Closure.Code parse() {
        scope.code.variadic = true;
        scope.isVariadic = true;
        var body = block();
        expect(Kind.END);
        scope.finish(body);
        return scope.code;
    }

    // --- tokens

    private Kind kind() {
        return lexer.token.kind();
    }

    private boolean accept(Kind kind) {
        if (kind() != kind) {
            return false;
        }
        lexer.advance();
        return true;
    }

    private void expect(Kind kind) {
        if (kind() != kind) {
            throw lexer.error("'%s' expected".formatted(kind.text));
        }
        if (kind != Kind.END) {
            lexer.advance();
        }
    }

    /// The end of something that began with `opening`.
    private void expectClosing(Kind kind, Kind opening, int line) {
        if (kind() != kind && line != lexer.token.line()) {
            throw lexer.error(
                    "'%s' expected (to close '%s' at line %d)"
                            .formatted(kind.text, opening.text, line));
        }
        expect(kind);
    }

    private LuaString name() {
        if (kind() != Kind.NAME) {
            throw lexer.error("'<name>' expected");
        }
        var name = lexer.token.text();
        lexer.advance();
        return name;
    }

    private void enter() {
        if (++depth > DEEPEST) {
            throw lexer.plainError("chunk has too many syntax levels");
        }
    }

    // --- statements

    private boolean atBlockEnd() {
        return switch (kind()) {
            case ELSE, ELSEIF, END_WORD, END, UNTIL -> true;
            default -> false;
        };
    }

    private Statement block() {
        enter();
        scope.open();
        var block = statements();
        scope.close();
        depth--;
        return block;
    }

    private Statement statements() {
        var statements = new ArrayList<Statement>();
        while (!atBlockEnd()) {
            var last = kind() == Kind.RETURN || kind() == Kind.BREAK;
            statements.add(statement());
            accept(Kind.SEMICOLON);
            if (last) {
                break;
            }
        }
        return statements.size() == 1 ? statements.getFirst() : new Statement.Block(statements);
    }

    private Statement statement() {
        var line = lexer.token.line();
        return switch (kind()) {
            case IF -> ifStatement(line);
            case WHILE -> {
                lexer.advance();
                var condition = expression();
                expect(Kind.DO);
                var body = loopBody();
                expectClosing(Kind.END_WORD, Kind.WHILE, line);
                yield new Statement.While(condition, body);
            }
            case DO -> {
                lexer.advance();
                var block = block();
                expectClosing(Kind.END_WORD, Kind.DO, line);
                yield block;
            }
            case FOR -> forStatement(line);
            case REPEAT -> repeatStatement(line);
            case FUNCTION -> functionStatement(line);
            case LOCAL -> {
                lexer.advance();
                yield accept(Kind.FUNCTION) ? localFunction(line) : localStatement();
            }
            case RETURN -> returnStatement();
            case BREAK -> {
                lexer.advance();
                if (scope.loops == 0) {
                    throw lexer.error("no loop to break");
                }
                yield new Statement.Break();
            }
            default -> expressionStatement();
        };
    }

    private Statement loopBody() {
        scope.loops++;
        var body = block();
        scope.loops--;
        return body;
    }

    private Statement ifStatement(int line) {
        var conditions = new ArrayList<Expression>();
        var blocks = new ArrayList<Statement>();
        do {
            lexer.advance();
            conditions.add(expression());
            expect(Kind.THEN);
            blocks.add(block());
        } while (kind() == Kind.ELSEIF);
        if (accept(Kind.ELSE)) {
            blocks.add(block());
        }
        expectClosing(Kind.END_WORD, Kind.IF, line);
        return new Statement.If(conditions, blocks);
    }

    private Statement repeatStatement(int line) {
        lexer.advance();
        enter();
        scope.loops++;
        scope.open();
        var body = statements();
        expectClosing(Kind.UNTIL, Kind.REPEAT, line);
        var condition = expression(); // sees the variables of the body
        scope.close();
        scope.loops--;
        depth--;
        return new Statement.Repeat(body, condition);
    }

    private Statement forStatement(int line) {
        lexer.advance();
        var first = name();
        Statement loop;
        scope.open();
        if (accept(Kind.ASSIGN)) {
            var from = expression();
            expect(Kind.COMMA);
            var to = expression();
            var step = accept(Kind.COMMA) ? expression() : new Constant(1.0);
            expect(Kind.DO);
            var variable = scope.declare(first, lexer);
            loop = new Statement.Count(variable, from, to, step, loopBody(), line);
        } else if (kind() == Kind.COMMA || kind() == Kind.IN) {
            var names = new ArrayList<LuaString>();
            names.add(first);
            while (accept(Kind.COMMA)) {
                names.add(name());
            }
            expect(Kind.IN);
            var iterator = expressions();
            expect(Kind.DO);
            var variables = names.stream().map(name -> scope.declare(name, lexer)).toList();
            loop = new Statement.Each(variables, iterator, loopBody(), line);
        } else {
            throw lexer.error("'=' or 'in' expected");
        }
        expectClosing(Kind.END_WORD, Kind.FOR, line);
        scope.close();
        return loop;
    }

    private Statement functionStatement(int line) {
        lexer.advance();
        var target = scope.variable(name(), line);
        var method = false;
        while (!method && (kind() == Kind.DOT || kind() == Kind.COLON)) {
            method = kind() == Kind.COLON;
            lexer.advance();
            target = new Expression.Index(target, new Constant(name()), lexer.lastLine);
        }
        return new Statement.Assignment(target, function(method, line), line);
    }

    private Statement localFunction(int line) {
        var variable = scope.declare(name(), lexer);
        return new Statement.LocalFunction(variable, function(false, line));
    }

    private Statement localStatement() {
        var names = new ArrayList<LuaString>();
        do {
            names.add(name());
        } while (accept(Kind.COMMA));
        var values = accept(Kind.ASSIGN) ? expressions() : new Expression[0];
        return new Statement.Declaration(
                names.stream().map(name -> scope.declare(name, lexer)).toList(), values);
    }

    private Statement returnStatement() {
        lexer.advance();
        return new Statement.Return(
                atBlockEnd() || kind() == Kind.SEMICOLON ? new Expression[0] : expressions());
    }

    private Statement expressionStatement() {
        var first = suffixedExpression();
        if (first instanceof LuaCall call) {
            return new Statement.CallStatement(call);
        }
        var targets = new ArrayList<Expression>();
        targets.add(assignable(first));
        while (accept(Kind.COMMA)) {
            targets.add(assignable(suffixedExpression()));
        }
        expect(Kind.ASSIGN);
        var values = expressions();
        return targets.size() == 1 && values.length == 1
                ? new Statement.Assignment(targets.getFirst(), values[0], lexer.lastLine)
                : new Statement.Assignments(targets, values, lexer.lastLine);
    }

    private Expression assignable(Expression target) {
        return switch (target) {
            case Expression.Local _, Expression.Outer _, Expression.Global _, Expression.Index _ ->
                    target;
            default -> throw lexer.error("syntax error");
        };
    }

    // --- expressions

    private Expression[] expressions() {
        var expressions = new ArrayList<Expression>();
        do {
            expressions.add(expression());
        } while (accept(Kind.COMMA));
        return expressions.toArray(Expression[]::new);
    }

    private Expression expression() {
        return expression(0);
    }

    /// @param leftPriority how strongly an operator binds to its left side
    /// @param rightPriority the same for its right side; smaller for those that group from the
    ///   right
    private record Priority(int leftPriority, int rightPriority) {}

    private static final Priority NO_OPERATOR = new Priority(0, 0);

    private static Priority priority(Kind kind) {
        return switch (kind) {
            case OR -> new Priority(1, 1);
            case AND -> new Priority(2, 2);
            case EQUAL, NOT_EQUAL, LESS, AT_MOST, GREATER, AT_LEAST -> new Priority(3, 3);
            case CONCAT -> new Priority(5, 4);
            case PLUS, MINUS -> new Priority(6, 6);
            case TIMES, DIVIDE, MODULO -> new Priority(7, 7);
            case POWER -> new Priority(10, 9);
            default -> NO_OPERATOR;
        };
    }

    private Expression expression(int above) {
        enter();
        var left = unary();
        while (priority(kind()).leftPriority() > above) {
            var operator = kind();
            lexer.advance();
            var right = expression(priority(operator).rightPriority());
            left = binary(operator, left, right, lexer.lastLine);
        }
        depth--;
        return left;
    }

    private Expression unary() {
        if (accept(Kind.NOT)) {
            return new Expression.Not(expression(UNARY_PRIORITY));
        }
        if (accept(Kind.LENGTH)) {
            return new Expression.Length(expression(UNARY_PRIORITY), lexer.lastLine);
        }
        if (accept(Kind.MINUS)) {
            var zero = scope.zero;
            var operand = expression(UNARY_PRIORITY);
            if (operand instanceof Constant constant && constant.value instanceof Double number) {
                scope.zero = zero; // only the negated number becomes a constant
                return new Constant(scope.pooled(Numbers.negate(number)));
            }
            return new Expression.Minus(operand, lexer.lastLine);
        }
        return simple();
    }

    private static Expression binary(Kind operator, Expression left, Expression right, int line) {
        return switch (operator) {
            case OR -> new Expression.Or(left, right);
            case AND -> new Expression.And(left, right);
            case EQUAL -> new Comparison(Comparison.Operator.EQUAL, left, right, line);
            case NOT_EQUAL -> new Comparison(Comparison.Operator.NOT_EQUAL, left, right, line);
            case LESS -> new Comparison(Comparison.Operator.LESS, left, right, line);
            case AT_MOST -> new Comparison(Comparison.Operator.AT_MOST, left, right, line);
            case GREATER -> new Comparison(Comparison.Operator.GREATER, left, right, line);
            case AT_LEAST -> new Comparison(Comparison.Operator.AT_LEAST, left, right, line);
            case CONCAT -> Expression.Concatenation.of(left, right, line);
            case PLUS -> new Expression.Arithmetic(Operator.ADD, left, right, line);
            case MINUS -> new Expression.Arithmetic(Operator.SUBTRACT, left, right, line);
            case TIMES -> new Expression.Arithmetic(Operator.MULTIPLY, left, right, line);
            case DIVIDE -> new Expression.Arithmetic(Operator.DIVIDE, left, right, line);
            case MODULO -> new Expression.Arithmetic(Operator.MODULO, left, right, line);
            default -> new Expression.Arithmetic(Operator.POWER, left, right, line);
        };
    }

    private Expression simple() {
        return switch (kind()) {
            case NUMBER, STRING -> constant(lexer.token.value());
            case NIL -> constant(Nil.NIL);
            case TRUE -> constant(Boolean.TRUE);
            case FALSE -> constant(Boolean.FALSE);
            case DOTS -> {
                if (!scope.isVariadic) {
                    throw lexer.error("cannot use '...' outside a vararg function");
                }
                scope.usesMore = true;
                lexer.advance();
                yield new Expression.More();
            }
            case OPEN_BRACE -> table();
            case FUNCTION -> {
                var line = lexer.token.line();
                lexer.advance();
                yield function(false, line);
            }
            default -> suffixedExpression();
        };
    }

    /// Takes a token that stands for a value.
    private Expression constant(Object value) {
        lexer.advance();
        return new Constant(value instanceof Double number ? scope.pooled(number) : value);
    }

    private Expression primary() {
        var line = lexer.token.line();
        if (kind() == Kind.NAME) {
            return scope.variable(name(), line);
        }
        if (!accept(Kind.OPEN)) {
            throw lexer.error("unexpected symbol");
        }
        var inside = expression();
        expectClosing(Kind.CLOSE, Kind.OPEN, line);
        return new Expression.Parentheses(inside);
    }

    private Expression suffixedExpression() {
        var expression = primary();
        while (true) {
            switch (kind()) {
                case DOT -> {
                    lexer.advance();
                    var name = name();
                    expression =
                            new Expression.Index(expression, new Constant(name), lexer.lastLine);
                }
                case OPEN_BRACKET -> {
                    lexer.advance();
                    var key = expression();
                    expect(Kind.CLOSE_BRACKET);
                    expression = new Expression.Index(expression, key, lexer.lastLine);
                }
                case COLON -> {
                    lexer.advance();
                    var method = name();
                    var line = lexer.token.line();
                    expression = new LuaCall(expression, method, arguments(), line);
                }
                case OPEN, STRING, OPEN_BRACE -> {
                    var line = lexer.token.line();
                    expression = new LuaCall(expression, null, arguments(), line);
                }
                default -> {
                    return expression;
                }
            }
        }
    }

    private Expression[] arguments() {
        if (kind() == Kind.STRING || kind() == Kind.OPEN_BRACE) {
            return new Expression[] {simple()};
        }
        if (kind() != Kind.OPEN) {
            throw lexer.error("function arguments expected");
        }
        var line = lexer.token.line();
        if (line != lexer.lastLine) {
            throw lexer.error("ambiguous syntax (function call x new statement)");
        }
        lexer.advance();
        var arguments = kind() == Kind.CLOSE ? new Expression[0] : expressions();
        expectClosing(Kind.CLOSE, Kind.OPEN, line);
        return arguments;
    }

    private Expression table() {
        var line = lexer.token.line();
        expect(Kind.OPEN_BRACE);
        var items = new ArrayList<TableExpression.Item>();
        while (kind() != Kind.CLOSE_BRACE) {
            if (kind() == Kind.NAME && lexer.lookAhead() == Kind.ASSIGN) {
                var key = new Constant(name());
                lexer.advance();
                items.add(new TableExpression.Item(key, expression()));
            } else if (accept(Kind.OPEN_BRACKET)) {
                var key = expression();
                expect(Kind.CLOSE_BRACKET);
                expect(Kind.ASSIGN);
                items.add(new TableExpression.Item(key, expression()));
            } else {
                items.add(new TableExpression.Item(null, expression()));
            }
            if (!accept(Kind.COMMA) && !accept(Kind.SEMICOLON)) {
                break;
            }
        }
        expectClosing(Kind.CLOSE_BRACE, Kind.OPEN_BRACE, line);
        return new TableExpression(items, line);
    }

    /// The parameters and the body of a function.
    ///
    /// @param method whether its first parameter is `self`
    private Expression function(boolean method, int line) {
        var outer = scope;
        scope = new LocalScope(outer, new Closure.Code(chunk), line);
        scope.open();
        if (method) {
            scope.declare(LuaString.of("self"), lexer);
        }
        expect(Kind.OPEN);
        if (kind() != Kind.CLOSE) {
            parameters();
        }
        expect(Kind.CLOSE);
        scope.endParameters(lexer);
        var body = block();
        expectClosing(Kind.END_WORD, Kind.FUNCTION, line);
        scope.close();
        scope.finish(body);
        var function = new Expression.FunctionExpression(scope.code);
        scope = outer;
        return function;
    }

    private void parameters() {
        do {
            if (accept(Kind.DOTS)) {
                scope.isVariadic = true;
                return;
            } else if (kind() != Kind.NAME) {
                throw lexer.error("<name> or '...' expected");
            }
            scope.declare(name(), lexer);
        } while (accept(Kind.COMMA));
    }
}
