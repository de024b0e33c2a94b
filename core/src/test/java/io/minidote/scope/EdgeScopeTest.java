package io.minidote.scope;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class EdgeScopeTest {

    private static final EdgeScope SHOP =
            scope(
                    "write shop17:* read product:* read 3/a/b read cache*/* channel news user till* index products functions");

    private static EdgeScope scope(String words) {
        return EdgeScope.parse(List.of(words.split(" ")));
    }

    private static boolean reads(EdgeScope scope, String bucket, String key) {
        return scope.reads(Bytes.of(bucket), Bytes.of(key));
    }

    @Test
    void keysMatchByBucketAndName() {
        assertThat(reads(SHOP, "0", "shop17:tea")).isTrue();
        assertThat(reads(SHOP, "1", "shop17:tea")).isFalse();
        assertThat(reads(SHOP, "0", "shop170")).isFalse();
        assertThat(reads(SHOP, "3", "a/b")).isTrue();
        assertThat(reads(SHOP, "3", "a/bc")).isFalse();
        assertThat(reads(SHOP, "cache:prices", "tea")).isTrue();
        assertThat(SHOP.writes(Bytes.of("0"), Bytes.of("product:tea"))).isFalse();
    }

    @Test
    void noScopeHasReservedKeysOrTheDefaultUser() {
        assertThat(reads(EdgeScope.ALL, "minidote:users", "till")).isFalse();
        assertThat(EdgeScope.ALL.hasUser(Bytes.of("default"))).isFalse();
    }

    @Test
    void orderAndRedundantPatternsMakeNoDifference() {
        assertThat(scope("read b* write a:* read a:1 write a:* write a:2*"))
                .isEqualTo(scope("write a:* read b*"))
                .hasToString("write a:*, read b*");
    }

    @Test
    void wordsAndBytesAreReadAgain() {
        for (var scope : List.of(SHOP, EdgeScope.ALL, EdgeScope.NONE, scope("write 0/a/*"))) {
            var out = new ByteWriter();
            scope.write(out);
            assertThat(EdgeScope.read(new ByteReader(out.toBytes()))).isEqualTo(scope);
            assertThat(EdgeScope.parse(scope.words())).isEqualTo(scope);
        }
    }

    @Test
    void invalidWordsAreNamed() {
        for (var words :
                List.of(
                        "read",
                        "read a*b",
                        "read /a",
                        "read minidote:users/*",
                        "user default",
                        "x")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> scope(words))
                    .withMessageContaining(List.of(words.split(" ")).getLast());
        }
    }
}
