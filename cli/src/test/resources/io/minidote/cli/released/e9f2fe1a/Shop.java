import io.minidote.api.Minidote;
import io.minidote.search.Search;
import io.minidote.search.SearchQuery;
import java.io.PrintWriter;
import java.nio.file.Path;

/// The Java API at e9f2fe1a, which has the members of 4b7549be. Every later release compiles it and
/// runs what was compiled then.
public class Shop {
    public static void run(PrintWriter out, Path folder, int port) throws Exception {
        try (var db = Minidote.inMemory()) {
            db.json("shop", "item:1")
                    .setIfAbsent("$", "{\"name\":\"desk lamp\",\"kind\":\"lamp\",\"price\":15}");
            db.json("shop", "item:2")
                    .setIfAbsent("$", "{\"name\":\"two lamps\",\"kind\":\"lamp\",\"price\":10}");
            db.json("shop", "item:3")
                    .setIfAbsent("$", "{\"name\":\"desk\",\"kind\":\"table\",\"price\":90}");
            var search = Search.open(db);
            search.create(
                    "shop", "items", "ON", "JSON", "SCHEMA", "$.name", "AS", "name", "TEXT",
                    "$.kind", "AS", "kind", "TAG");
            search.addFields("shop", "items", "$.price", "AS", "price", "NUMERIC");
            var clock = search.alias("shop", "current", "items");
            var query =
                    SearchQuery.of("$word @price<=20")
                            .parameter("word", "lamp")
                            .sortBy("price")
                            .with("TIMEOUT", "0")
                            .after(clock);
            out.println(
                    search.indexes("shop") + " " + search.find("shop", "current", query).keys());
            var groups =
                    SearchQuery.of("*")
                            .with(
                                    "GROUPBY", "1", "@kind", "REDUCE", "COUNT", "0", "AS", "n",
                                    "SORTBY", "2", "@kind", "ASC", "TIMEOUT", "0")
                            .after(clock);
            for (var row : search.aggregate("shop", "current", groups).items()) {
                out.println(row.text("kind").orElseThrow() + " " + row.text("n").orElseThrow());
            }
            search.removeAlias("shop", "current");
            search.drop("shop", "items");
            out.println(search.indexes("shop"));

            try (var transaction = db.transaction()) {
                transaction.counter("shop", "sold").increment(2);
                transaction.commit();
            }
            try (var transaction = db.transaction()) {
                out.println(transaction.counter("shop", "sold").value());
                transaction.commit();
            }
        }
    }
}
