package io.minidote.lua;

import static io.minidote.lua.Nil.NIL;

/// `table`
final class TableLibrary {

    static final LuaTable TABLE =
            new LuaLibrary()
                    .function("concat", TableLibrary::concat)
                    .function("foreach", TableLibrary::each)
                    .function("foreachi", TableLibrary::eachItem)
                    .function("getn", a -> (double) a.table(1).length())
                    .function("insert", TableLibrary::insert)
                    .function("maxn", TableLibrary::largestIndex)
                    .function("remove", TableLibrary::remove)
                    .function("setn", TableLibrary::setLength)
                    .function("sort", TableLibrary::sort)
                    .seal();

    private TableLibrary() {}

    private static Object concat(Arguments arguments) {
        var separator = arguments.string(2, LuaString.EMPTY);
        var table = arguments.table(1);
        var from = arguments.small(3, 1);
        var to = arguments.isNone(4) ? table.length() : arguments.small(4);
        var text = new Buffer();
        for (var at = from; at <= to; at++) {
            var value = table.get(at);
            if (!LuaValues.isText(value)) {
                throw arguments.error(
                        "invalid value (%s) at index %d in table for 'concat'"
                                .formatted(LuaValues.type(value), at));
            }
            var item = LuaValues.text(value);
            arguments.run.build(text.size() + (long) item.length() + separator.length());
            arguments.run.step();
            text.writeBytes(item.array());
            if (at == to) {
                break; // also where one more would be no index
            }
            text.writeBytes(separator.array());
        }
        return text.finish(arguments.run);
    }

    private static Object each(Arguments arguments) {
        var table = arguments.table(1);
        var function = arguments.function(2);
        for (var place = table.nextFrom(0); place >= 0; ) {
            var key = table.keyAt(place);
            var result = Results.first(arguments.run.call(function, key, table.valueAt(place)));
            if (result != NIL) {
                return result;
            }
            place = table.nextFrom(table.placeAfter(key));
        }
        return Results.NONE;
    }

    private static Object eachItem(Arguments arguments) {
        var table = arguments.table(1);
        var length = table.length();
        var function = arguments.function(2);
        for (var at = 1; at <= length; at++) {
            var result = Results.first(arguments.run.call(function, (double) at, table.get(at)));
            if (result != NIL) {
                return result;
            }
        }
        return Results.NONE;
    }

    private static Object largestIndex(Arguments arguments) {
        var table = arguments.table(1);
        var largest = 0.0;
        for (var place = table.nextFrom(0); place >= 0; place = table.nextFrom(place + 1)) {
            if (table.keyAt(place) instanceof Double number && number > largest) {
                largest = number;
            }
        }
        return largest;
    }

    private static Object setLength(Arguments arguments) {
        arguments.table(1);
        throw arguments.error("'setn' is obsolete");
    }

    private static Object insert(Arguments arguments) {
        var table = arguments.table(1);
        var end = table.length() + 1;
        int place;
        switch (arguments.count()) {
            case 2 -> place = end;
            case 3 -> {
                place = arguments.small(2);
                end = Math.max(end, place);
                for (var at = end; at > place; at--) {
                    Operators.setRaw(arguments.run, table, (double) at, table.get(at - 1));
                }
            }
            default -> throw arguments.error("wrong number of arguments to 'insert'");
        }
        Operators.setRaw(arguments.run, table, (double) place, arguments.get(arguments.count()));
        return Results.NONE;
    }

    private static Object remove(Arguments arguments) {
        var table = arguments.table(1);
        var end = table.length();
        var place = arguments.small(2, end);
        if (place < 1 || place > end) {
            return Results.NONE;
        }
        var removed = table.get(place);
        for (var at = place; at < end; at++) {
            Operators.setRaw(arguments.run, table, (double) at, table.get(at + 1));
        }
        Operators.setRaw(arguments.run, table, (double) end, NIL);
        return removed;
    }

    private static Object sort(Arguments arguments) {
        var table = arguments.table(1);
        var length = table.length();
        if (!arguments.isNone(2)) {
            arguments.function(2);
        }
        new Sorting(arguments.run, table, arguments.get(2)).sort(1, length);
        return Results.NONE;
    }

    /// Quicksort as Lua does it: with an order that contradicts itself, the result is the same too.
    private record Sorting(LuaRun run, LuaTable table, Object order) {

        private boolean less(Object a, Object b) {
            run.step();
            return order == NIL
                    ? Operators.less(run, a, b)
                    : LuaValues.isTrue(Results.first(run.call(order, a, b)));
        }

        private void set(int index, Object value) {
            Operators.setRaw(run, table, (double) index, value);
        }

        private void swapIfLess(int later, int earlier) {
            var a = table.get(earlier);
            var b = table.get(later);
            if (less(b, a)) {
                set(earlier, b);
                set(later, a);
            }
        }

        void sort(int first, int last) {
            var low = first;
            var high = last;
            while (low < high) {
                swapIfLess(high, low);
                if (high - low == 1) {
                    return;
                }
                var middle = (low + high) / 2;
                var a = table.get(middle);
                var b = table.get(low);
                if (less(a, b)) {
                    set(middle, b);
                    set(low, a);
                } else {
                    swapIfLess(high, middle);
                }
                if (high - low == 2) {
                    return;
                }
                var pivot = table.get(middle);
                set(middle, table.get(high - 1));
                set(high - 1, pivot);
                var at = partition(low, high, pivot);
                if (at - low < high - at) {
                    sort(low, at - 1);
                    low = at + 1;
                } else {
                    sort(at + 1, high);
                    high = at - 1;
                }
            }
        }

        /// Puts what is less than the pivot before it, and returns its place.
        private int partition(int low, int high, Object pivot) {
            var up = low;
            var down = high - 1;
            while (true) {
                while (less(table.get(++up), pivot)) {
                    if (up > high) {
                        throw run.error("invalid order function for sorting");
                    }
                }
                while (less(pivot, table.get(--down))) {
                    if (down < low) {
                        throw run.error("invalid order function for sorting");
                    }
                }
                if (down < up) {
                    break;
                }
                var value = table.get(up);
                set(up, table.get(down));
                set(down, value);
            }
            var last = table.get(high - 1);
            set(high - 1, table.get(up));
            set(up, last);
            return up;
        }
    }
}
