package io.minidote.lua;

import io.minidote.lua.Builtin.Body;
import java.util.Locale;
import java.util.function.IntBinaryOperator;

/// `bit`: operations on numbers of 32 bits.
final class BitLibrary {

    static final LuaTable TABLE =
            new LuaLibrary()
                    .function("arshift", shift((number, by) -> number >> by))
                    .function("band", fold((a, b) -> a & b))
                    .function("bnot", a -> (double) ~bits(a, 1))
                    .function("bor", fold((a, b) -> a | b))
                    .function("bswap", a -> (double) Integer.reverseBytes(bits(a, 1)))
                    .function("bxor", fold((a, b) -> a ^ b))
                    .function("lshift", shift((number, by) -> number << by))
                    .function("rol", shift(Integer::rotateLeft))
                    .function("ror", shift(Integer::rotateRight))
                    .function("rshift", shift((number, by) -> number >>> by))
                    .function("tobit", a -> (double) bits(a, 1))
                    .function("tohex", BitLibrary::hexadecimal)
                    .seal();

    /// Adding it to a number leaves that one's lowest bits, rounded, at the end of the mantissa.
    private static final double ROUNDING = 6755399441055744.0;

    private BitLibrary() {}

    private static int bits(Arguments arguments, int place) {
        return (int) Double.doubleToRawLongBits(arguments.number(place) + ROUNDING);
    }

    private static Body fold(IntBinaryOperator operator) {
        return arguments -> {
            var result = bits(arguments, 1);
            for (var place = 2; place <= arguments.count(); place++) {
                result = operator.applyAsInt(result, bits(arguments, place));
            }
            return (double) result;
        };
    }

    private static Body shift(IntBinaryOperator operator) {
        return arguments -> {
            var number = bits(arguments, 1);
            return (double) operator.applyAsInt(number, bits(arguments, 2) & 31);
        };
    }

    /// As many digits as asked for, in capitals if that number is negative.
    private static Object hexadecimal(Arguments arguments) {
        var number = bits(arguments, 1);
        var digits = arguments.count() < 2 ? 8 : bits(arguments, 2);
        var length = (int) Math.min(8, Math.abs((long) digits));
        var text = "%08x".formatted(number).substring(8 - length);
        return LuaString.ofLatin(digits < 0 ? text.toUpperCase(Locale.ROOT) : text);
    }
}
