package io.minidote.search;

import java.util.List;
import java.util.Map;

class ExpressionFuzzTest extends SearchFuzzing {

    @Override
    boolean run(String text) {
        return aggregate(
                SearchQuery.of("*")
                        .with("APPLY", text, "AS", "x", "SORTBY", "1", "@x", "GROUPBY", "1", "@x"));
    }

    @Override
    List<String> tokens() {
        return List.of(
                ("@n;@w;0;1e308;inf;null;$p;'%s%Y';\";\\;+;-;/;%;^;<;==;&&;!;(;);,;@n);-1e11);split(@w);"
                                + "timefmt(;month(;log2(;format(;exists(;substr(@w,1,;parsetime('1',;geodistance(@g,")
                        .split(";"));
    }

    @Override
    protected Map<String, byte[]> seeds() {
        return Map.of(
                "numbers",
                seed(
                        "!(@n + 2.5e3) * -3 % 4 ^ 2 >= log2($p) || exists(@t) && geodistance(@g, 3, 4)"),
                "texts",
                seed("split(format('%s,%s', upper(@w), substr(\"a\\\"bc\", -3, 2)), ',', ' ')"),
                "times",
                seed(
                        "parsetime(timefmt(month(1700000000), '%e %b %y%j %r%z'), '%e %b %y%j %r%z')"));
    }
}
