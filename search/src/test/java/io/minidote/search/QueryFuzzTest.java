package io.minidote.search;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class QueryFuzzTest extends SearchFuzzing {

    @Override
    boolean run(String text) {
        var _ = aggregate(SearchQuery.of(text).with("DIALECT", "1", "SLOP", "1"));
        return aggregate(SearchQuery.of(text));
    }

    @Override
    List<String> tokens() {
        return List.of(
                ("red;run*;*oes;the;%%shoe%%;\"red running\";\"\";w'*?s';\";';\\;(;);|;-;~;*;$p;$v;é;😀;-1e999;@w:;@t:;{a b};{;@n:;[(1 inf];@n>;"
                                + "@g:[1 2 inf km];ismissing(@t);@v:[VECTOR_RANGE 1 $v];=>[KNN 2 @v $v];=>{$weight:0};=>{$inorder:true};=>{$yield_distance_as:d}")
                        .split(";"));
    }

    @Override
    protected Map<String, byte[]> seeds() {
        return Map.of(
                "text",
                seed("@w:(red run*)=>{$slop:1;$weight:2} | \"red running\" ~%shoe% -w'a?\\*'"),
                "values",
                seed("@t:{a\\ b|*cd|$p} @n:[(1 +inf] @n!=-2.5e3 @g:[1 2 30 km] -ismissing(@t)"),
                "vectors",
                seed(
                        "(@v:[VECTOR_RANGE 0.9 $v]=>{$yield_distance_as:r})=>[KNN $p @v $v EF_RUNTIME 9 AS d]"));
    }
}
