package scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;

/// Spring's local cache and Tomcat's sessions, which define the right answers.
class LocalStoreTest extends Scenarios {

    @Override
    List<String> store() {
        var starter =
                ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                        .filter(name -> name.startsWith("io.minidote."))
                        .collect(Collectors.joining(","));
        return List.of("spring.autoconfigure.exclude=" + starter);
    }

    @Test
    void nothingIsInANode() {
        assertThat(application.getBean(CacheManager.class))
                .isInstanceOf(ConcurrentMapCacheManager.class);
        assertThat(application.containsBean("springSessionRepositoryFilter")).isFalse();
    }
}
