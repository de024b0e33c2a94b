package io.minidote.doors.redis.connection;

import io.minidote.doors.redis.access.Login;
import io.minidote.doors.users.User;
import io.minidote.doors.users.UserData;
import io.minidote.replica.Writing;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicLong;

/// The state that the calls of one batch share at the writer.
///
/// It decides whether they begin or are given up, whichever thread comes first. It looks their user
/// up once. And it stops them behind a call that would block.
final class BatchRun {

    /// The value of [#state] if nothing is assigned, which saves a volatile write.
    private static final int WAITS = 0;

    private static final int HAS_BEGUN = 1;

    private static final int IS_GIVEN_UP = 2;

    private static final AtomicIntegerFieldUpdater<BatchRun> STATE =
            AtomicIntegerFieldUpdater.newUpdater(BatchRun.class, "state");

    private volatile int state;

    private final Login login;
    private final AtomicLong unsent;
    private Optional<User> user = Optional.empty();

    /// The index of the call that would block, or -1.
    private int stoppedAt = -1;

    /// @param unsent the replies of the client that are not written yet
    BatchRun(Login login, AtomicLong unsent) {
        this.login = login;
        this.unsent = unsent;
    }

    /// @return whether the next call may run
    boolean begin() {
        return stoppedAt < 0 && (state == HAS_BEGUN || STATE.compareAndSet(this, WAITS, HAS_BEGUN));
    }

    /// Prevents that the updates run.
    ///
    /// @return false if they have begun
    boolean giveUp() {
        return STATE.compareAndSet(this, WAITS, IS_GIVEN_UP);
    }

    AtomicLong unsent() {
        return unsent;
    }

    /// The client's user in the writer's state.
    Optional<User> user(Writing writing) {
        if (user.isEmpty()) {
            user = login.in(UserData.of(writing));
        }
        return user;
    }

    /// The user may have changed.
    void forgetUser() {
        user = Optional.empty();
    }

    void stopAt(int index) {
        stoppedAt = index;
    }

    /// The number of calls before the one that would block; `all` if none would.
    int completed(int all) {
        return stoppedAt < 0 ? all : stoppedAt;
    }
}
