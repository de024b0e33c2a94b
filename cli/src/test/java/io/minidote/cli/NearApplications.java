package io.minidote.cli;

import static io.minidote.cli.NearHubs.FOLLOWER;

import io.minidote.programs.Child;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Job queues and locks of others at three near hubs, without strong keys.
abstract class NearApplications {

    private final NearHubs hubs;

    NearApplications(NearHubs hubs) {
        this.hubs = hubs;
    }

    @ParameterizedTest
    @CsvSource({"celery, CELERY", "rq, RQ", "sidekiq, SIDEKIQ"})
    void jobsPassFromOneFollowerToTheOther(String name, Program program, @TempDir Path own)
            throws IOException {
        program.require();
        Child.of("sh", Path.of("src/test/applications", name + ".sh").toAbsolutePath().toString())
                .and("" + hubs.port(hubs.otherFollower()), "" + hubs.port(FOLLOWER))
                .in(own)
                .expect(0);
    }

    @Test
    void eachJobOfBullMqRunsOnce() throws Exception {
        atAllNodes("strong-jobs.js", "near", "200", "0");
    }

    @Test
    void eachLockOfRedlockHasOneHolder() throws Exception {
        atAllNodes("contested-locks.js");
    }

    private void atAllNodes(String script, String... arguments) throws Exception {
        Program.NPM.require();
        NpmTest.install();
        Child.of("node", "src/test/npm/" + script)
                .and(arguments)
                .and("" + hubs.port(0), "" + hubs.port(1), "" + hubs.port(2))
                .expect(0);
    }
}
