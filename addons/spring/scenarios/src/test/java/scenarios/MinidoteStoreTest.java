package scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.api.Minidote;
import java.util.List;
import org.junit.jupiter.api.Test;

class MinidoteStoreTest extends Scenarios {

    @Override
    List<String> store() {
        return List.of("minidote.in-memory=true");
    }

    @Test
    void cachesAndSessionsAreInTheNode() {
        browser().page("/cart?product=salt");
        var db = application.getBean(Minidote.class);
        assertThat(db.keys("spring-sessions", "")).isNotEmpty();
        assertThat(db.keys("spring-cache:values", "")).contains("salt");
    }
}
