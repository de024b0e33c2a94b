package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.search.Search;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;
import tools.jackson.databind.JsonNode;

/// The console's view of the data, in a real browser. Each test has a bucket of its own.
@Timeout(240)
@ResourceLock(Browser.LOCK)
@Tag("slow")
class ConsoleDataTest {

    private static final String AREA = ".object textarea";
    private static final String NOTATION = ".object .bytes select";
    private static final String SAVE = ".object .main";
    private static final String KEYS = ".keys li .mono";

    private static Web web;
    private static Browser browser;

    @BeforeAll
    static void open() {
        web = Web.of("n1");
        browser = Browser.shared();
        browser.open(web.uri(0, "/#/data"));
        browser.awaitElement(".new option");
    }

    @AfterAll
    static void close() {
        web.close();
    }

    private static void show(String place) {
        browser.evaluate(
                """
                new Promise(done => {
                  document.querySelector('#toast').replaceChildren();
                  addEventListener('hashchange', () => done(), { once: true });
                  location.hash = '#/data/%s';
                })
                """
                        .formatted(place));
    }

    private static void put(String object, String operation) {
        assertThat(web.post(0, "/v1/objects/" + object, operation.replace('\'', '"')).status())
                .isEqualTo(200);
    }

    private static JsonNode value(String object) {
        return web.get(0, "/v1/objects/" + object).json().path("value");
    }

    private static void save() {
        browser.evaluate("document.querySelector('#toast').replaceChildren()");
        browser.click(SAVE);
        browser.awaitTexts("#toast", "Saved.");
    }

    @Test
    void aDocumentIsATreeWhoseValuesAreEditedOneByOne() {
        var document = web.node(0).json("documents", "k");
        var markup = "\"<img src=x onerror=alert(1)>\"";
        document.set(
                "$",
                "{\"9\":9223372036854775807,\"1\":{\"q\\\"]\":[%s]},%s:1.0}"
                        .formatted(markup, markup));
        show("documents/k");
        browser.awaitTexts(".tree .scalar", "9223372036854775807", "1.0");
        browser.click(".tree ul ul .fold");
        browser.awaitTexts(".tree .scalar", "9223372036854775807", markup, "1.0");
        assertThat(browser.evaluate("document.querySelectorAll('.tree img').length + ''"))
                .isEqualTo("0");

        browser.click(".tree ul ul ul .edit");
        browser.fill(AREA, "1], \"reset\": [");
        browser.click(SAVE);
        browser.awaitPart("#toast", "This is no JSON");
        browser.fill(AREA, "9007199254740993");
        document.delete("$.9");
        browser.awaitTexts(".tree .scalar", markup, "1.0");
        save();
        assertThat(document.value())
                .hasValue("{\"1\":{\"q\\\"]\":[9007199254740993]},%s:1.0}".formatted(markup));
    }

    @Test
    void savingAnElementNeverChangesItsNeighbour() {
        var document = web.node(0).json("documents", "moving");
        document.set("$", "{\"a/~\":[5,5,7]}");
        show("documents/moving");
        browser.awaitTexts(".tree .scalar", "5", "5", "7");
        browser.click(".tree ul ul li:nth-child(2) .edit");
        browser.fill(AREA, "6");
        document.insert("$.*", 0, "9");
        browser.awaitTexts(".tree .scalar", "9", "5", "5", "7");
        browser.click(SAVE);
        browser.awaitPart("#toast", "Not saved: the array has changed");
        assertThat(document.value()).hasValue("{\"a/~\":[9,5,5,7]}");

        document.delete("$.*[0]");
        document.append("$.*", "8");
        browser.awaitTexts(".tree .scalar", "5", "5", "7", "8");
        save();
        assertThat(document.value()).hasValue("{\"a/~\":[5,6,7,8]}");
    }

    @Test
    void removingAListElementNeverRemovesItsNeighbour() {
        put("shifting/sequence/list", "{'insert': [0, 'a', 'b', 'c']}");
        show("shifting/list");
        browser.awaitTexts(".object td.mono", "a", "b", "c");
        insertBeforeRequest("/transactions");
        browser.click("[aria-label='Remove element 1']");
        browser.awaitPart("#toast", "Not removed: the list has changed");
        browser.awaitTexts(".object td.mono", "new", "a", "b", "c");

        insertBeforeRequest("/commit");
        browser.click("[aria-label='Remove element 2']");
        browser.awaitTexts(".object td.mono", "new", "new", "a", "c");
    }

    /// Another client inserts at the front, just before the page's next request with this ending.
    private static void insertBeforeRequest(String ending) {
        browser.evaluate(
                """
                (real => {
                  window.fetch = async (url, options) => {
                    if (url.endsWith('%s')) {
                      window.fetch = real;
                      await real('/v1/objects/shifting/sequence/list', { ...options, body: '{"insert": [0, "new"]}' });
                    }
                    return real(url, options);
                  };
                })(window.fetch)
                """
                        .formatted(ending));
    }

    @Test
    void savingKeepsEveryByte() {
        for (var hex :
                List.of("800495", "610d0a62", "610d620a0d0a", "0a610a", "efbbbf005c6e", "")) {
            var bytes = HexFormat.of().parseHex(hex);
            put(
                    "bytes/string/k" + hex,
                    "{'assign': {'base64': '%s'}}"
                            .formatted(Base64.getEncoder().encodeToString(bytes)));
            show("bytes/k" + hex);
            save();
            assertThat(Json.bytes(value("bytes/string/k" + hex), "it").toArray()).isEqualTo(bytes);
        }
    }

    @Test
    void everyNotationReadsWhatItPrints() {
        var wrong =
                browser.evaluate(
                        """
                        import('./bytes.js').then(({ NOTATIONS, fromUrl, inQuotes, inUrl, isSame, words }) => {
                          const all = Array.from({ length: 256 }, (_, i) => i.toString(16).padStart(2, '0'));
                          const around = ['0d', '5c', 'c2', 'efbbbf', 'f09f98'];
                          const area = document.createElement('textarea');
                          const typed = text => Object.assign(area, { value: text }).value;
                          return around.flatMap(a => all.map(b => a + b)).filter(hex => {
                            const value = NOTATIONS.hex.parse(hex);
                            const again = Object.values(NOTATIONS).filter(each => each.fits(value)).map(each => each.parse(typed(each.print(value))));
                            return NOTATIONS.hex.print(value).replaceAll(' ', '') !== hex
                              || ![...again, fromUrl(inUrl(value)), ...words(inQuotes(value))].every(each => isSame(each, value));
                          }).join();
                        })
                        """);
        assertThat(wrong).isEmpty();
    }

    @Test
    void anEditKeepsLineEndsAndOutlastsOtherWrites() {
        put("edit/register_lww/k", "{'assign': 'a\\r\\nb'}");
        show("edit/k");
        browser.fill(AREA, "a\nb\nc");
        put("edit/register_lww/k", "{'assign': {'base64': 'gA=='}}");
        browser.awaitElement(".bytes p:not([hidden])");
        save();
        assertThat(value("edit/register_lww/k").stringValue()).isEqualTo("a\r\nb\r\nc");

        browser.fill(NOTATION, "hex");
        browser.fill(AREA, "80 4");
        browser.click(SAVE);
        browser.awaitPart("#toast", "two hexadecimal digits");
        browser.fill(AREA, "80 04");
        browser.fill(NOTATION, "text");
        browser.awaitPart("#toast", "cannot show these bytes");
        save();
        assertThat(value("edit/register_lww/k")).hasToString("{\"base64\":\"gAQ=\"}");
    }

    private static void create(String key, String type) {
        browser.fill("#new-key", key);
        browser.fill("[name=type]", type);
        browser.evaluate(
                """
                document.querySelectorAll('.new .stack .stack [name]').forEach(each => {
                  each.value = { number: '7', score: '1.5', name: 'a b', json: '{ "a": 1 }' }[each.name] ?? 'hello world';
                })
                """);
        browser.click(".new .main");
    }

    @Test
    void everyTypeHasAFormForANewKey() {
        for (var each : web.get(0, "/v1/types").json().path("types")) {
            var type = each.path("name").stringValue();
            if (type.equals("expiry") || type.equals("deletions")) {
                continue;
            }
            show("new");
            create(type, type);
            browser.awaitTexts("#opened", type);
            var expected =
                    switch (type) {
                        case "string", "register_lww" -> "'hello world'";
                        case "counter_pn", "counter_b" -> "7";
                        case "flag_ew", "flag_dw" -> "true";
                        case "hyperloglog" -> "1";
                        case "json" -> "{'a':1}";
                        case "sorted_set" -> "[{'member':'hello world','score':1.5}]";
                        case "map_rr", "map_go" -> "{'a b':{'string':'hello world'}}";
                        case "stream" -> "[['ID','a b','hello world']]";
                        default -> "['hello world']";
                    };
            assertThat(value("new/" + type + "/" + type).toString().replaceAll("\\d+-\\d+", "ID"))
                    .as(type)
                    .isEqualTo(expected.replace('\'', '"'));
            browser.awaitElement(".object");
        }
    }

    @Test
    void aNameInUseIsReplacedOnlyAfterAQuestion() {
        put("used/string/k", "{'assign': 'old'}");
        web.post(0, "/v1/keys/used/k/expiry", "{\"seconds\": 600}");
        show("used");
        create("k", "set_aw");
        browser.awaitTexts("#question", "Replace k?");
        browser.press("Escape");
        browser.awaitTexts("#question");
        assertThat(value("used/string/k").stringValue()).isEqualTo("old");

        browser.click(".new .main");
        browser.click("dialog .danger");
        browser.awaitTexts(".object .type", "set · 1 element");
        browser.awaitTexts(".lifetime span", "Does not expire");
    }

    @Test
    void elementsAreToldApart() {
        put("parts/sequence/list", "{'insert': [0, 1, 2, 3, 4]}");
        show("parts/list");
        browser.awaitTexts(".object td.mono", "1", "2", "3", "4");

        put("parts/set_aw/set", "{'add': ['', ' ', '0x80', {'base64': 'gA=='}]}");
        show("parts/set");
        browser.awaitTexts(".chips li", "\"\"×", "\" \"×", "0x80×", "\"\\x80\"×");

        put("parts/map_rr/hash", "{'update': [{'base64': 'gA=='}, 'string', 'assign', 'v']}");
        show("parts/hash");
        browser.click(".object td button");
        browser.awaitTexts(".object");
    }

    @Test
    void everyNameOpensAndShowsChanges() {
        for (var key : List.of("..", ".", "-", "", "%00a", "%80%FF", "a%2F%25%3F%23%2B%3B")) {
            var object = "-/set_aw/-?bucket=..&key=" + key;
            put(object, "{'add': 'a'}");
            show("../" + key);
            browser.awaitTexts(".chips li", "a×");
            browser.click(".chips button");
            browser.awaitTexts(".chips li");
            put(object, "{'add': 'b'}");
            browser.awaitTexts(".chips li", "b×");
        }
        show("../100%");
        browser.awaitTexts("#opened", "100%");
    }

    @Test
    void theSkipLinkKeepsTheView() {
        show("skip/k");
        browser.click(".skip");
        browser.await("document.activeElement.id + location.hash", "main#/data/skip/k");
    }

    @Test
    void aKeyIsFoundByPatternGivenATimeToLiveAndDeleted() {
        List.of("user:1", "user:22", "a-user:3")
                .forEach(key -> put("life/string/" + key, "{'assign': 'v'}"));
        show("life");
        browser.fill("#search", "user:?");
        browser.awaitTexts(KEYS, "user:1");
        browser.click(".keys li a");
        browser.fill("[name=amount]", "3");
        browser.fill("[name=unit]", "hours");
        browser.click(".lifetime button");
        browser.awaitPart(".lifetime", "Expires in 3\u202fh");
        save();
        assertThat(web.get(0, "/v1/keys/life/user:1").json().has("expires_at")).isTrue();
        browser.click("#persist");
        browser.awaitPart(".lifetime", "Does not expire");

        browser.click("#delete");
        browser.click("dialog .danger");
        browser.awaitTexts(KEYS);
        browser.fill("#search", "");
        browser.awaitTexts(KEYS, "a-user:3", "user:22");
    }

    @Test
    void theQueryBoxFindsDocumentsAndShowsErrors() {
        web.node(0).map("shop", "item:1").string("name").assign("<img src=x> lamp");
        Search.open(web.node(0)).create("shop", "items", "SCHEMA", "name", "TEXT");
        browser.evaluate("location.hash = '#/search'");
        browser.awaitPart(".indexes", "ready");
        browser.fill(".query [name=query]", "(lamp");
        browser.click(".query .main");
        browser.awaitPart(".query [role=alert]", "Syntax error");
        browser.fill(".query [name=query]", "lamps");
        browser.click(".query .main");
        browser.awaitTexts(".query td", "item:1", "name <img src=x> lamp");

        Search.open(web.node(0)).create("another", "first", "SCHEMA", "name", "TEXT");
        List.of(2, 3, 4)
                .forEach(i ->
                        web.node(0).map("shop", "item:" + i).string("name").assign("lamp " + i));
        browser.awaitTexts(".query option", "another/first", "shop/items");
        browser.fill(".query [name=options]", "SORTBY name limit 1 2");
        show("shop");
        browser.press("7");
        browser.click(".query .main");
        browser.awaitTexts(".query td a", "item:2", "item:3");
        browser.click(".query [data-key=Next]");
        browser.awaitTexts(".query :is(.range, td a)", "4–4 of 4", "item:4");
    }

    private static void awaitValue(String selector, String value) {
        browser.await("document.querySelector(`%s`)?.value".formatted(selector), value);
    }

    @Test
    void draftsOutlastOtherViewsAndTheDeletionOfTheirKey() {
        put("drafts/string/k", "{'assign': 'old'}");
        show("drafts/k");
        browser.fill(NOTATION, "hex");
        browser.fill(AREA, "6e 65 77");
        browser.click("#nav [href='#/commands']");
        browser.fill("#command", "GET unsent");
        browser.click("#nav [href^='#/data']");
        awaitValue(AREA, "6e 65 77");

        web.delete(0, "/v1/keys/drafts/k");
        browser.awaitPart(".object [role=alert]", "was deleted");
        put("drafts/set_aw/k", "{'add': 'a'}");
        browser.awaitTexts(".chips li", "a×");
        browser.click("[data-key=string] .main");
        browser.awaitPart("#toast", "this key is now a set");
        web.delete(0, "/v1/keys/drafts/k");
        browser.awaitTexts(".chips li");
        save();
        assertThat(value("drafts/string/k").stringValue()).isEqualTo("new");
        browser.awaitTexts(".object [role=alert]");

        browser.click("#nav [href='#/commands']");
        awaitValue("#command", "GET unsent");
        browser.fill("#command", "");

        var document = web.node(0).json("drafts", "document");
        document.set("$", "{\"a\":{\"b\":1}}");
        show("drafts/document");
        browser.click(".tree ul ul .edit");
        browser.fill(AREA, "2");
        document.delete("$");
        browser.awaitPart(".object [role=alert]", "was deleted");
        awaitValue(AREA, "2");
        browser.click(SAVE);
        browser.awaitPart("#toast", "no longer exists");
        browser.click("#discard");
        browser.awaitTexts(".object");
    }

    @Test
    void emptyFieldsWriteNothingUnasked() {
        put("empty/stream/k", "{'append': ['a', 'b']}");
        show("empty/k");
        browser.click(SAVE);
        browser.click(".object details button");
        browser.awaitPart("#toast", "needs arguments");
        browser.fill(".object [name=name]", "c");
        browser.click(SAVE);
        browser.awaitTexts("#question", "Store an empty value?");
        browser.press("Enter");
        browser.awaitTexts("#question");
        assertThat(value("empty/stream/k")).hasSize(1);

        browser.click(SAVE);
        browser.click("dialog .danger");
        browser.awaitTexts(".pairs > *", "a", "b", "c", "\"\"");
    }

    @Test
    void largeCollectionsHavePagesAndAFilter() {
        var elements = IntStream.range(0, 1_200).mapToObj("'e%04d'"::formatted).toList();
        var first = ".object tbody tr:first-child td:not(.num)";
        put("large/sequence/list", "{'insert': [0, %s]}".formatted(String.join(",", elements)));
        show("large/list");
        browser.click("[data-key=Next]");
        browser.awaitTexts(first, "100", "e0100");
        browser.click("[aria-label='Remove element 101']");
        browser.awaitPart(".object tr:nth-child(2)", "101e0102");
        browser.fill(".paging input", "e1150");
        browser.awaitTexts(first, "1149", "e1150");
        browser.click(".object td button");
        browser.awaitTexts(".range", "0 of 1\u202f198 match");
        browser.fill(AREA, "last");
        browser.click(SAVE);
        browser.awaitTexts(".object tbody tr:last-child td:not(.num)", "1198", "last");
        put("large/sequence/list", "{'delete': [0, 1000]}");
        browser.awaitTexts(".range", "101–199 of 199");

        put("large/set_aw/set", "{'add': %s}".formatted(elements));
        show("large/set");
        browser.fill(AREA, "<b>new");
        browser.click(SAVE);
        browser.awaitTexts(".chips li", "<b>new×");

        web.node(0).json("large", "json").set("$", elements.toString().replace('\'', '"'));
        show("large/json");
        browser.click("[data-key=Last]");
        browser.awaitTexts(".tree li li:last-child .scalar", "\"e1199\"");
        browser.fill(".paging input", "e0777");
        browser.awaitTexts(".tree li li .name", "777");
    }

    @Test
    void theListFindsSpecialCharactersAndFollowsOtherClients() {
        List.of("arr%5B0%5D", "arr0", "other")
                .forEach(key -> put("special/string/" + key, "{'assign': 'v'}"));
        show("special");
        browser.fill("#search", "arr[0]");
        browser.awaitTexts(KEYS, "arr[0]", "arr0");
        web.post(0, "/v1/keys/special/arr0/expiry", "{\"seconds\": 1}");
        browser.awaitTexts(KEYS, "arr[0]");
        browser.evaluate("document.querySelector('#search').form.requestSubmit()");
        browser.awaitTexts("#opened", "arr[0]");
        browser.fill("#search", "");
    }
}
