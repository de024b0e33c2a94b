package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `deploy/kubernetes/rollout.sh`, with shell functions in place of `kubectl` and `sleep`.
@Tag("slow")
class RolloutTest {

    /// Each pod is a file with its revision and readiness. Each pause carries out the next line of
    /// `events`, and the script ends with 9 if there is none.
    private static final String KUBERNETES =
            """
            kubectl() {
                case "$*" in
                    'get --namespace shop statefulset db '*) echo "shop,2,$(<observed),new,3,db" ;;
                    'get --namespace shop pods --selector=app=db '*) for pod in db-*; do echo "$pod,$(<$pod)"; done ;;
                    'create --raw /api/v1/namespaces/shop/pods/'*/eviction*)
                        [ ! -s refusal ] || { cat refusal; return 1; }
                        local pod=${3%/*}
                        echo old,True,deleted >"${pod##*/}"
                        echo "evict ${pod##*/}" >>log ;;
                    *) echo "unexpected: $*" >&2; return 1 ;;
                esac
            }
            sleep() {
                read -r event <&3 || exit 9
                echo "$event" >>log
                eval "$event"
            }
            up() { echo "${2:-new},True," >"db-$1"; }
            down() { echo "${2:-new},False," >"db-$1"; }
            export -f kubectl sleep up down
            echo 2 >observed; up 0 old; up 1 old; up 2 old; touch log
            """;

    @TempDir private Path folder;

    /// @return the evictions and events in their order
    private List<String> rollOut(int exitCode, String before, String... events)
            throws IOException, InterruptedException {
        Files.write(folder.resolve("events"), List.of(events));
        var script = "; bash \"$DEPLOY/kubernetes/rollout.sh\" --namespace shop db 3<events";
        new Shell(folder).run(exitCode, KUBERNETES + before + script);
        return Files.readAllLines(folder.resolve("log"));
    }

    @Test
    void eachPodWaitsUntilTheOneBeforeIsReady() throws Exception {
        assertThat(rollOut(0, ":", ":", "rm db-2", "down 2", "up 2", "up 1", "up 0"))
                .containsExactly(
                        "evict db-2",
                        ":",
                        "rm db-2",
                        "down 2",
                        "up 2",
                        "evict db-1",
                        "up 1",
                        "evict db-0",
                        "up 0");
    }

    @Test
    void noOtherPodIsReplacedWhileOneIsDown() throws Exception {
        assertThat(rollOut(9, "down 0 old", "down 0", ":", ":"))
                .containsExactly("evict db-0", "down 0", ":", ":");
    }

    @Test
    void allPodsAreReplacedIfAllAreDown() throws Exception {
        assertThat(rollOut(0, "down 0 old; down 1 old; down 2 old", ":", ":", "up 0; up 1; up 2"))
                .contains("evict db-0", "evict db-1", "evict db-2");
    }

    @Test
    void aRevisionThatTheControllerHasNotSeenIsAwaited() throws Exception {
        assertThat(rollOut(9, "echo 1 >observed; up 0; up 1; up 2", ":")).containsExactly(":");
    }

    @Test
    void onlyARefusalOfTheBudgetIsRepeated() throws Exception {
        assertThat(rollOut(9, "echo '(TooManyRequests)' >refusal", "rm refusal"))
                .containsExactly("rm refusal", "evict db-2");
        rollOut(1, "echo '(Forbidden)' >refusal", ":");
    }
}
