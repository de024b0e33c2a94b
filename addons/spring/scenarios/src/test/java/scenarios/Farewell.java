package scenarios;

import jakarta.annotation.PreDestroy;
import org.springframework.stereotype.Component;

/// Uses a cache while the application stops.
@Component
class Farewell {

    private final Catalogue catalogue;
    volatile boolean hasEvicted;

    Farewell(Catalogue catalogue) {
        this.catalogue = catalogue;
    }

    @PreDestroy
    void evict() {
        catalogue.forget("tea");
        hasEvicted = true;
    }
}
