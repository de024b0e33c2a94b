package io.minidote.lua;

import io.minidote.lua.Builtin.Body;
import java.util.function.DoubleUnaryOperator;

/// `math`
final class MathLibrary {

    static final LuaTable TABLE =
            new LuaLibrary()
                    .value("pi", Math.PI)
                    .value("huge", Double.POSITIVE_INFINITY)
                    .function("abs", of(Math::abs))
                    .function("acos", of(Math::acos))
                    .function("asin", of(Math::asin))
                    .function("atan", of(Math::atan))
                    .function("atan2", a -> Math.atan2(a.number(1), a.number(2)))
                    .function("ceil", of(Math::ceil))
                    .function("cos", of(Math::cos))
                    .function("cosh", of(Math::cosh))
                    .function("deg", of(radians -> radians / (Math.PI / 180.0)))
                    .function("exp", of(Math::exp))
                    .function("floor", of(Math::floor))
                    .function("fmod", MathLibrary::remainder)
                    .function("mod", MathLibrary::remainder)
                    .function("frexp", MathLibrary::split)
                    .function("ldexp", a -> scale(a.number(1), a.small(2)))
                    .function("log", of(Math::log))
                    .function("log10", of(Math::log10))
                    .function("max", MathLibrary::max)
                    .function("min", MathLibrary::min)
                    .function("modf", MathLibrary::parts)
                    .function("pow", a -> Math.pow(a.number(1), a.number(2)))
                    .function("rad", of(degrees -> degrees * (Math.PI / 180.0)))
                    .function("random", MathLibrary::random)
                    .function("randomseed", MathLibrary::seed)
                    .function("sin", of(Math::sin))
                    .function("sinh", of(Math::sinh))
                    .function("sqrt", of(Math::sqrt))
                    .function("tan", of(Math::tan))
                    .function("tanh", of(Math::tanh))
                    .seal();

    private MathLibrary() {}

    private static Body of(DoubleUnaryOperator function) {
        return arguments -> function.applyAsDouble(arguments.number(1));
    }

    private static Object remainder(Arguments arguments) {
        var by = arguments.number(2); // looked at first, which shows in errors
        return arguments.number(1) % by;
    }

    private static Object max(Arguments arguments) {
        var max = arguments.number(1);
        for (var place = 2; place <= arguments.count(); place++) {
            var number = arguments.number(place);
            max = number > max ? number : max;
        }
        return max;
    }

    private static Object min(Arguments arguments) {
        var min = arguments.number(1);
        for (var place = 2; place <= arguments.count(); place++) {
            var number = arguments.number(place);
            min = number < min ? number : min;
        }
        return min;
    }

    private static Object parts(Arguments arguments) {
        var number = arguments.number(1);
        var whole = number < 0 ? Math.ceil(number) : Math.floor(number);
        var fraction = Double.isInfinite(number) ? Math.copySign(0.0, number) : number - whole;
        return Results.of(whole, Math.copySign(fraction, number));
    }

    private static Object split(Arguments arguments) {
        var number = arguments.number(1);
        if (number == 0 || Double.isNaN(number) || Double.isInfinite(number)) {
            return Results.of(number, 0.0);
        }
        var exponent = Math.getExponent(number);
        var mantissa = number;
        if (exponent < Double.MIN_EXPONENT) {
            mantissa *= 0x1p54;
            exponent = Math.getExponent(mantissa) - 54;
        }
        exponent++;
        return Results.of(scale(number, -exponent), (double) exponent);
    }

    /// In two steps, because a power of two may be beyond what a number holds.
    private static double scale(double number, int exponent) {
        var bounded = Math.clamp(exponent, -2200, 2200);
        var half = bounded / 2;
        return Math.scalb(Math.scalb(number, half), bounded - half);
    }

    private static Object random(Arguments arguments) {
        var random = arguments.run.random.next();
        var count = arguments.count();
        if (count == 0) {
            return random;
        }
        if (count > 2) {
            throw arguments.error("wrong number of arguments");
        }
        var from = count == 1 ? 1 : arguments.small(1);
        var upTo = arguments.small(count);
        if (from > upTo) {
            throw arguments.bad(count, "interval is empty");
        }
        return Math.floor(random * ((double) upTo - from + 1)) + from;
    }

    private static Object seed(Arguments arguments) {
        arguments.run.random.seed(arguments.small(1));
        return Results.NONE;
    }
}
