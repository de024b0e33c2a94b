package io.minidote.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaNumbers;
import java.lang.reflect.Modifier;
import java.util.List;
import org.junit.jupiter.api.Test;

/// An x86 processor keeps the order of stores, so no race there shows a missing `volatile`. An ARM
/// processor does not keep it.
class PublicationTest {

    @Test
    void fieldsThatChangeUnderReadersAreVolatile() throws NoSuchFieldException {
        assertThat(
                        List.of(
                                Blocks.class.getDeclaredField("chunks"),
                                TableView.class.getDeclaredField("lease"),
                                ReplicaNumbers.class.getDeclaredField("replicas"),
                                Retired.class.getDeclaredField("reuses"),
                                UnmarkedPlaces.class.getDeclaredField("places"),
                                UnmarkedPlaces.class.getDeclaredField("count")))
                .allMatch(field -> Modifier.isVolatile(field.getModifiers()));
    }
}
