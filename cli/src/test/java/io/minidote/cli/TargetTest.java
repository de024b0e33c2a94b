package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.client.CommandFailed;
import io.minidote.client.NodeAccess;
import io.minidote.client.Target;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The nodes that a command without `--at` would ask. No test here opens a connection.
@Tag("slow")
class TargetTest {

    private static List<Integer> ports(Map<String, String> environment, String request) {
        return new Target()
                .addresses(environment, Target.isReport(List.of(request.split(" ")))).stream()
                        .map(Target.Address::port)
                        .toList();
    }

    @Test
    void onlyAReportComesFromAnotherNodeThanTheConfiguredOne() {
        var configured = Map.of("MINIDOTE_REDIS_PORT", "7000", "MINIDOTE_MEMORY_MAX", "4000GiB");
        for (var request :
                List.of(
                        "leave",
                        "forget n2",
                        "expel n2",
                        "rebuild",
                        "SHUTDOWN",
                        "strong restart")) {
            assertThat(ports(configured, request)).as(request).containsExactly(7000);
        }
        for (var request : List.of("status --json", "MEMBERS", "strong list")) {
            assertThat(ports(configured, request)).as(request).containsExactly(7000, 6379, 6381);
        }
        assertThat(ports(Map.of("MINIDOTE_NODE_NAME", "n1"), "leave")).containsExactly(6379);
    }

    @Test
    void withoutSettingsTheUsualPortsAreTried() {
        assertThat(ports(Map.of(), "leave")).containsExactly(6379, 6381);
        assertThat(ports(Map.of(NodeAccess.PASSWORD, "secret"), "leave"))
                .containsExactly(6379, 6381);
    }

    @Test
    void wrongSettingsStopAChange() {
        for (var variable : List.of("MINIDOTE_REDIS_PORT", "MINIDOTE_REDIS_PROT")) {
            assertThatThrownBy(() -> ports(Map.of(variable, "70000"), "leave"))
                    .isInstanceOf(CommandFailed.class)
                    .hasMessageContainingAll("--at", variable);
        }
    }
}
