import io.minidote.api.Minidote;
import io.minidote.search.Search;
import io.minidote.search.SearchQuery;
import java.io.PrintWriter;
import java.nio.file.Path;

/// What the Java API added at 4b7549be. Every later release compiles it and runs what was compiled then.
public class Shop {
    public static void run(PrintWriter out, Path folder, int port) {
        try (var db = Minidote.inMemory()) {
            db.json("shop", "item:1").setIfAbsent("$", "{\"name\":\"desk lamp\",\"price\":15}");
            db.json("shop", "item:2").setIfAbsent("$", "{\"name\":\"two lamps\",\"price\":10}");
            db.json("shop", "item:3").setIfAbsent("$", "{\"name\":\"floor lamp\",\"price\":90}");
            var search = Search.open(db);
            search.create("shop", "items", "ON", "JSON", "SCHEMA", "$.name", "AS", "name", "TEXT");
            search.addFields("shop", "items", "$.price", "AS", "price", "NUMERIC");
            var clock = search.alias("shop", "current", "items");
            var query = SearchQuery.of("$word @price<=20").parameter("word", "lamp").sortBy("price").after(clock);
            out.println(search.indexes("shop") + " " + search.find("shop", "current", query).keys());
            search.removeAlias("shop", "current");
            search.drop("shop", "items");
            out.println(search.indexes("shop"));
        }
    }
}
