package io.minidote.spring;

import static io.minidote.spring.Sessions.LOGIN;
import static io.minidote.spring.Sessions.change;
import static io.minidote.spring.Sessions.find;
import static io.minidote.spring.Sessions.logIn;
import static io.minidote.spring.Sessions.login;
import static io.minidote.spring.Sessions.saveNew;
import static io.minidote.spring.Sessions.sessions;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.membership.Upgrade;
import io.minidote.spring.Programs.Sites;
import io.minidote.spring.values.SigningKeys;
import io.minidote.spring.values.StoredValues;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.context.ApplicationContext;

/// A stored value counts only at its own place, and only as long as its key does.
class SigningKeysTest {

    private static final String SESSIONS = "spring-sessions";

    private final WebApplicationContextRunner program =
            Programs.withStarter(new WebApplicationContextRunner(), Map.of())
                    .withUserConfiguration(CacheTest.OnlyCaching.class);
    private final WebApplicationContextRunner alone =
            program.withPropertyValues("minidote.in-memory=true");

    @Test
    void aLoginIsValidUnderNoOtherIdOrName() {
        alone.run(context -> {
            var ada = logIn(context, "ada");
            var other = saveNew(context, Map.of("theme", "dark"));
            var signed = field(context, ada, "attribute:" + LOGIN);
            plant(context, other, LOGIN, signed);
            plant(context, ada, "second", signed);
            assertThat(find(context, other).getAttributeNames()).containsOnly("theme");
            assertThat(find(context, ada).getAttributeNames()).containsOnly(LOGIN);

            // A new id seals the valid attributes only.
            assertThat(find(context, changeId(context, other)).getAttributeNames())
                    .containsOnly("theme");
            var renamed = changeId(context, changeId(context, ada));
            assertThat(find(context, renamed).getAttributeNames()).containsOnly(LOGIN);

            var third = saveNew(context, Map.of());
            plant(context, third, LOGIN, signed);
            var seal = field(context, renamed, "seal:" + LOGIN);
            assign(context, third, "seal:" + LOGIN, seal);
            assertThat(find(context, third).getAttributeNames()).isEmpty();
        });
    }

    @Test
    void anEntryIsValidUnderNoOtherKeyOrCache() {
        alone.run(context -> {
            var caches = context.getBean(CacheManager.class);
            requireNonNull(caches.getCache("roles")).put("ada", "admin");
            var entry = db(context).string("spring-cache:roles", "ada").value();
            plantEntry(context, "roles", "eve", entry);
            plantEntry(context, "names", "ada", entry);
            assertThat(requireNonNull(caches.getCache("roles")).get("ada")).isNotNull();
            assertThat(requireNonNull(caches.getCache("roles")).get("eve")).isNull();
            assertThat(requireNonNull(caches.getCache("names")).get("ada")).isNull();
        });
    }

    @Test
    void aNewClusterTakesNoUnsignedJson() throws IOException {
        var unsigned = unsignedLogin();
        alone.run(context -> {
            var id = saveNew(context, Map.of());
            plant(context, id, LOGIN, unsigned);
            assertThat(find(context, id).getAttributeNames()).isEmpty();
            assertThat(find(context, changeId(context, id)).getAttributeNames()).isEmpty();
        });
    }

    @Test
    void loginsOfEarlierReleasesSurviveTheEndOfTheirKeysIfTheyAreUsed() throws IOException {
        var unsigned = unsignedLogin();
        alone.run(context -> {
            StoredKeys.acceptUnsigned(context);
            var plain = StoredValues.of(context, () -> 7).encode(login("ada"));
            for (var old : List.of(plain, unsigned)) {
                var used = withLogin(context, old);
                assertThat(find(context, used).<Object>getAttribute(LOGIN)).isEqualTo(login("ada"));
                assertThat(find(context, changeId(context, used)).getAttributeNames())
                        .containsOnly(LOGIN);
            }
            assertThat(StoredKeys.ends(context))
                    .as("the ends of the plain key and of unsigned JSON")
                    .hasSize(2)
                    .allSatisfy(end ->
                            assertThat(Instant.ofEpochMilli(end.slice(9, 17).asBuffer().getLong()))
                                    .isBetween(inDays(29), inDays(30)));

            var used = List.of(withLogin(context, plain), withLogin(context, unsigned));
            var idle = List.of(withLogin(context, plain), withLogin(context, unsigned));
            used.forEach(id -> touch(context, id));
            StoredKeys.reachTheEnds(context);
            used.forEach(
                    id -> assertThat(find(context, id).getAttributeNames()).containsOnly(LOGIN));
            idle.forEach(id -> assertThat(find(context, id).getAttributeNames()).isEmpty());
        });
    }

    @Test
    @Tag("slow")
    void aClusterThatHasRunRelease07TakesUnsignedJsonForAWhile(@TempDir Path folder)
            throws IOException {
        var unsigned = unsignedLogin();
        var sample =
                Path.of("../../cli/src/test/resources/io/minidote/cli/released/f60b0b63/clean.zip");
        try (var zip = FileSystems.newFileSystem(sample);
                var files = Files.walk(zip.getPath("data"))) {
            for (var file :
                    files.filter(it -> !it.toString().matches(".*/(spare|search.*)")).toList()) {
                Files.copy(file, folder.resolve(file.toString()));
            }
        }
        program.withPropertyValues("minidote.data.dir=" + folder.resolve("data"))
                .run(context -> {
                    db(context).awaitServing(Duration.ofMinutes(1));
                    await().until(() -> db(context).node().view().level() == Upgrade.LEVEL);
                    assertThat(StoredValues.of(context).decode(unsigned, "a login"))
                            .contains(login("ada"));
                    var id = withLogin(context, unsigned);
                    assertThat(find(context, id).getAttributeNames()).containsOnly(LOGIN);
                    StoredKeys.reachTheEnds(context);
                    assertThat(find(context, id).getAttributeNames()).isEmpty();
                });
    }

    @Test
    void aRetiredKeyIsRefusedAtEveryInstance() {
        atBothSites((sites, kiel, oslo) -> {
            var before = logIn(kiel, "ada");
            sites.settle();
            oslo.getBean(SigningKeys.class).rotate(Duration.ZERO);
            sites.settle();
            var after = logIn(kiel, "grace");
            sites.settle();
            for (var site : List.of(kiel, oslo)) {
                touch(site, before);
                assertThat(find(site, before).getAttributeNames()).isEmpty();
                assertThat(find(site, after).getAttributeNames()).containsOnly(LOGIN);
            }
            assertThatThrownBy(() -> kiel.getBean(SigningKeys.class).rotate(Duration.ofDays(-1)))
                    .hasMessageContaining("must not be negative");
        });
    }

    @Test
    void aRequestWithinTheGraceKeepsItsSessionAndUndoesNoConcurrentChange() {
        atBothSites((sites, kiel, oslo) -> {
            var used =
                    saveNew(kiel, Map.of(LOGIN, login("ada"), "theme", "light", "coupon", "TEA"));
            var idle = logIn(kiel, "grace");
            kiel.getBean(SigningKeys.class).rotate(Duration.ofHours(1));
            sites.cut();
            assertThat(find(oslo, idle).getAttributeNames()).containsOnly(LOGIN);
            change(oslo, used, session -> session.setAttribute("theme", "dark"));
            change(oslo, used, session -> session.removeAttribute("coupon"));
            touch(kiel, used);
            sites.heal();
            StoredKeys.reachTheEnds(kiel);
            assertThat(find(kiel, used).getAttributeNames()).containsOnly(LOGIN, "theme");
            assertThat(find(kiel, used).<String>getAttribute("theme")).isEqualTo("dark");
            assertThat(find(kiel, idle).getAttributeNames()).isEmpty();
        });
    }

    /// Release 0.8 signs the bytes alone, with a key of 32 bytes.
    @Test
    void valuesKeepTheFormOfRelease08UntilTheUpgradeEnds() {
        alone.run(context -> {
            var signed =
                    StoredValues.of(context, () -> 7).at(Bytes.of("any")).encode("tea").toArray();
            var keys = StoredKeys.elements(context);
            assertThat(keys).singleElement().extracting(Bytes::length).isEqualTo(32);
            var mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(keys.first().toArray(), "HmacSHA256"));
            mac.update(signed, 0, signed.length - 32);
            assertThat(signed).endsWith(mac.doFinal());
        });
    }

    private static Instant inDays(int days) {
        return Instant.now().plus(Duration.ofDays(days)).plusSeconds(60);
    }

    private static Bytes unsignedLogin() throws IOException {
        return Bytes.of(
                Files.readAllLines(Path.of("src/test/values/0.7.0/jackson3.jsonl")).getFirst());
    }

    private static String withLogin(ApplicationContext context, Bytes login) {
        var id = saveNew(context, Map.of());
        plant(context, id, LOGIN, login);
        return id;
    }

    private static void plant(ApplicationContext context, String id, String name, Bytes value) {
        assign(context, id, "attribute:" + name, value);
    }

    private static void assign(ApplicationContext context, String id, String field, Bytes value) {
        var change =
                new Field<>(Bytes.of(field), StringValue.TYPE)
                        .change(new StringValue.Operation.Assign(value));
        var session = new Key<>(Bytes.of(SESSIONS), Bytes.of(id), RecursiveResetMap.TYPE);
        db(context).update(session, new RecursiveResetMap.Operation.Update(change));
    }

    private static void plantEntry(
            ApplicationContext context, String cache, String key, Bytes entry) {
        var place = new Key<>(Bytes.of("spring-cache:" + cache), Bytes.of(key), StringValue.TYPE);
        db(context).update(place, new StringValue.Operation.Assign(entry));
    }

    private static Bytes field(ApplicationContext context, String id, String name) {
        var value = db(context).map(SESSIONS, id).string(name).value();
        assertThat(value.length()).isPositive();
        return value;
    }

    private static void touch(ApplicationContext context, String id) {
        change(context, id, session -> session.setLastAccessedTime(Instant.now()));
    }

    private static String changeId(ApplicationContext context, String id) {
        var session = find(context, id);
        session.changeSessionId();
        sessions(context).save(session);
        return session.getId();
    }

    private static Minidote db(ApplicationContext context) {
        return context.getBean(Minidote.class);
    }

    private interface Scene {
        void play(Sites sites, ApplicationContext kiel, ApplicationContext oslo);
    }

    private void atBothSites(Scene scene) {
        try (var sites = Sites.open()) {
            program.withBean(Minidote.class, sites::kiel)
                    .run(kiel ->
                            program.withBean(Minidote.class, sites::oslo)
                                    .run(oslo -> scene.play(sites, kiel, oslo)));
        }
    }
}
