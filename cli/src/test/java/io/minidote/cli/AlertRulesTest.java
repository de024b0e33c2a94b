package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.programs.Child;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Prometheus evaluates the alert rules over the series in `minidote.rules.test.yml`.
@Tag("slow")
class AlertRulesTest {

    @Test
    void eachSeriesRaisesTheExpectedAlerts() throws IOException {
        Program.PROMTOOL.require();
        var promtool = Child.of("promtool", "test", "rules", "minidote.rules.test.yml");
        assertThat(promtool.in(Path.of("../deploy/prometheus")).expect(0)).contains("SUCCESS");
    }
}
