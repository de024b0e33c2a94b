package io.minidote.benchmark.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Synthetic products for searches: hashes with two tags, two numbers, a place and 30 words.
///
/// @param name of the index; the keys begin with it
/// @param size the number of products. Each seller has ten of them
public record Catalogue(String name, int size) {

    public static final String TAGS_AND_NUMBERS =
            "seller TAG category TAG price NUMERIC SORTABLE stock NUMERIC";
    public static final String ALL_FIELDS = TAGS_AND_NUMBERS + " place GEO text TEXT";

    /// Half of a text's words are common, and half are rare.
    private static final int COMMON = 230;

    private static final int RARE = 10_000;
    private static final int SEARCHES = 1_000;

    public List<String> definition(String schema) {
        return words("FT.CREATE %s PREFIX 1 %s: SCHEMA %s", name, name, schema);
    }

    public Steps products() {
        var random = new SplittableRandom(1);
        return new Steps(size, number -> List.of(product(number, random)));
    }

    private List<String> product(int number, SplittableRandom random) {
        var request =
                words(
                        "HSET %s:%d seller s%d category c%d price %d stock %d place %.5f,%.5f text",
                        name,
                        number,
                        number % (size / 10),
                        random.nextInt(100),
                        random.nextInt(10_000),
                        random.nextInt(100),
                        random.nextDouble(10),
                        random.nextDouble(10));
        request.add(
                Stream.concat(
                                random.ints(15, 0, COMMON).mapToObj(word -> "common" + word),
                                random.ints(15, RARE, 2 * RARE).mapToObj(word -> "rare" + word))
                        .collect(Collectors.joining(" ")));
        return request;
    }

    /// Ten matches, at any size.
    public Steps byTag() {
        return searches(
                random -> "@seller:{s%d}".formatted(random.nextInt(size / 10)), " SORTBY price");
    }

    public Steps byTagAndRange() {
        return searches(
                random -> "@category:{c%d} %s".formatted(random.nextInt(100), tenth(random)), "");
    }

    public Steps byRange() {
        return searches(Catalogue::tenth, " SORTBY price");
    }

    public Steps byTwoWords() {
        return searches(Catalogue::twoWords, "");
    }

    public Steps byPhrase() {
        return searches(random -> '"' + twoWords(random) + '"', "");
    }

    public Steps byPrefix() {
        return searches(random -> "rare%d*".formatted(random.nextInt(RARE, 2 * RARE) / 10), "");
    }

    public Steps byRadius() {
        return searches(
                random ->
                        "@place:[%s %s 25 km]"
                                .formatted(
                                        random.nextInt(100, 900) / 100.0,
                                        random.nextInt(100, 900) / 100.0),
                "");
    }

    /// Changes a price, and searches for the products of that seller.
    public Steps writesWithSearches() {
        var random = new SplittableRandom(3);
        return new Steps(
                SEARCHES,
                _ -> {
                    var number = random.nextInt(size);
                    return List.of(
                            words("HINCRBY %s:%d price 1", name, number),
                            words(
                                    "FT.SEARCH %s @seller:{s%d} SORTBY price",
                                    name, number % (size / 10)));
                });
    }

    private Steps searches(Function<SplittableRandom, String> query, String options) {
        var random = new SplittableRandom(2);
        return new Steps(
                SEARCHES,
                _ -> {
                    var request = words("FT.SEARCH %s DIALECT 2%s", name, options);
                    request.add(2, query.apply(random));
                    return List.of(request);
                });
    }

    private static String tenth(SplittableRandom random) {
        var least = random.nextInt(9_000);
        return "@price:[%d (%d]".formatted(least, least + 1_000);
    }

    private static String twoWords(SplittableRandom random) {
        return "common%d common%d".formatted(random.nextInt(COMMON), random.nextInt(COMMON));
    }

    static List<String> words(String format, Object... values) {
        return new ArrayList<>(List.of(String.format(Locale.ROOT, format, values).split(" ", -1)));
    }
}
