package shop;

import java.math.BigDecimal;
import java.time.Instant;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/// One instance computes a price, and all instances find it in the cache.
@RestController
class Prices {

    record Price(BigDecimal euros, String computedBy, Instant computedAt) {}

    private final String instance;

    Prices(@Value("${minidote.node.name}") String instance) {
        this.instance = instance;
    }

    @GetMapping("/prices/{product}")
    @Cacheable(cacheNames = "prices", sync = true)
    public Price price(@PathVariable String product) {
        // A real shop would ask a slow service here.
        return new Price(BigDecimal.valueOf(product.length() * 50L, 2), instance, Instant.now());
    }

    @DeleteMapping("/prices/{product}")
    @CacheEvict("prices")
    public void forget(@PathVariable String product) {}
}
