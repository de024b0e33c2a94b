package scenarios;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.io.Serializable;
import java.math.BigDecimal;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Named;
import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Sort;
import org.springframework.http.ResponseEntity;

/// The results of cached methods.
final class Values {

    record Price(BigDecimal euros, ZonedDateTime since, List<Long> shops, Optional<String> note) {}

    /// Its getters and setters don't show its fields.
    static class Product {
        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        private Long id = 1L;

        @JsonIgnore private String supplier;
        private String code;
        private final Set<String> tags = new LinkedHashSet<>();

        Product fill() {
            id = 7L;
            supplier = "mill";
            setCode("tea");
            tags.addAll(List.of("hot", "green"));
            return this;
        }

        public Long getId() {
            return id;
        }

        public String getCode() {
            return code;
        }

        public void setCode(String code) {
            this.code = "P-" + code;
        }

        public List<String> getTags() {
            return List.copyOf(tags);
        }
    }

    /// Java's serialisation would skip the inherited fields.
    static final class Offer extends Product implements Serializable {}

    static final class Money {
        private final long cents;

        Money(String euros) {
            cents = new BigDecimal(euros).movePointRight(2).longValueExact();
        }
    }

    static final class Vet implements Serializable {
        private final Set<String> specialties = new HashSet<>(Set.of("surgery"));
        private final List<Vet> colleagues = new ArrayList<>(List.of(this));

        public List<String> getSpecialties() {
            return List.copyOf(specialties);
        }
    }

    private Values() {}

    static List<Named<Supplier<?>>> all() {
        var second = PageRequest.of(1, 1, Sort.by("name"));
        var price =
                new Price(
                        new BigDecimal("1.50"),
                        ZonedDateTime.parse("2026-03-01T12:00+01:00[Europe/Oslo]"),
                        List.of(1L),
                        Optional.of("new"));
        var descending = new TreeSet<Integer>(Comparator.reverseOrder());
        descending.addAll(List.of(1, 2));
        return List.of(
                Named.of("null", () -> null),
                Named.of("a record", () -> price),
                Named.of(
                        "a page of Serializable objects",
                        () -> new PageImpl<>(List.of(new Vet()), second, 9)),
                Named.of("a page of records", () -> new PageImpl<>(List.of(price), second, 9)),
                Named.of(
                        "a response",
                        () -> ResponseEntity.accepted().eTag("\"1\"").body(List.of(price))),
                Named.of("a set behind a list, and a cycle", Vet::new),
                Named.of("accessors and annotations", () -> new Product().fill()),
                Named.of("inherited fields", () -> new Offer().fill()),
                Named.of("no constructor for JSON", () -> new Money("2.50")),
                Named.of("an Optional in a map", () -> Map.of(1L, Optional.of(price))),
                Named.of("a comparator", () -> descending),
                Named.of("nanoseconds", () -> Timestamp.from(Instant.ofEpochSecond(1, 1))));
    }
}
