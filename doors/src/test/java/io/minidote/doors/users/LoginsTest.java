package io.minidote.doors.users;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LoginsTest {

    private static final User DEFAULT =
            User.standard(Users.DEFAULT, new KnownCommands(Map.of("get", Set.of("read", "fast"))));

    private static CompletableFuture<Boolean> login(Logins logins, String password) {
        var answer = new CompletableFuture<Boolean>();
        logins.login(
                Optional.of(DEFAULT),
                Users.DEFAULT,
                Bytes.of(password),
                "10.0.0.1",
                answer::complete);
        return answer;
    }

    /// Those who know the password are let in at once all the while.
    @Test
    void wrongPasswordsByTheThousandAreAllRefused() throws Exception {
        try (var logins = new Logins()) {
            logins.password(Optional.of(Bytes.of("secret")));
            var answers = new ArrayList<CompletableFuture<Boolean>>();
            for (var i = 0; i < 3_000; i++) {
                answers.add(login(logins, "guess" + i));
                if (i % 1_000 == 0) {
                    assertThat(login(logins, "secret")).isCompletedWithValue(true);
                }
            }
            for (var answer : answers) {
                assertThat(answer.get(30, TimeUnit.SECONDS)).isFalse();
            }
        }
    }
}
