package io.minidote.doors.redis;

import static io.minidote.near.NearRole.Kind.FOLLOWER;
import static io.minidote.near.NearRole.Kind.GATHERING;
import static io.minidote.near.NearRole.Kind.PRIMARY;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.near.NearRole;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A subscriber that misses a message on its way from b to the primary a loses its connection.
@Tag("slow")
class MovingSubscribersTest {

    private HeldGroup group;
    private RespClient subscriber;
    private RespClient writer;

    @BeforeEach
    void connect() throws IOException {
        group = new HeldGroup(RedisDoorOptions.at(0));
        group.replicas.stopTime();
        subscriber = group.client("b");
        writer = group.client("a");
    }

    @AfterEach
    void close() throws IOException {
        group.close();
    }

    /// @return lets the session arrive
    private Runnable depart() throws InterruptedException {
        group.become("b", FOLLOWER);
        return group.nextTunnel();
    }

    private void arriveAt(NearRole.Kind role, Runnable arrival) {
        group.become("a", role);
        arrival.run();
    }

    @ParameterizedTest
    @CsvSource({
        "SUBSCRIBE news, PUBLISH news hello",
        "PSUBSCRIBE n*, PUBLISH news hello",
        "SSUBSCRIBE news, SPUBLISH news hello",
        "SUBSCRIBE __keyevent@0__:set, SET a 1"
    })
    void aLateSubscriberIsDisconnected(String subscription, String write) throws Exception {
        writer.ask("CONFIG", "SET", "notify-keyspace-events", "E$");
        subscriber.ask(subscription.split(" "));
        var arrival = depart();
        writer.ask(write.split(" "));
        arriveAt(PRIMARY, arrival);
        assertThat(subscriber.answer()).isEqualTo("closed");
    }

    @Test
    void aLateSubscriberStaysIfNothingWasPublished() throws Exception {
        subscriber.ask("SUBSCRIBE", "news");
        writer.ask("PUBLISH", "news", "before");
        assertThat(subscriber.answer()).contains("before");
        var arrival = depart();
        writer.ask("SET", "a", "1");
        arriveAt(PRIMARY, arrival);
        assertThat(subscriber.ask("PING")).contains("pong");
        writer.ask("PUBLISH", "news", "after");
        assertThat(subscriber.answer()).contains("after");
    }

    @Test
    void aSubscriberThatHasMissedAWholePrimaryIsDisconnected() throws Exception {
        subscriber.ask("SUBSCRIBE", "news");
        var arrival = depart();
        writer.ask("PUBLISH", "news", "hello");
        group.replicas.pass(Duration.ofSeconds(2));
        arriveAt(GATHERING, arrival);
        assertThat(subscriber.answer()).isEqualTo("closed");
    }

    @Test
    void aDistantMessageCountsDuringAHandOver() throws Exception {
        subscriber.ask("SUBSCRIBE", "news");
        var arrival = depart();
        group.client("c").ask("PUBLISH", "news", "hello");
        arriveAt(GATHERING, arrival);
        assertThat(subscriber.answer()).isEqualTo("closed");
    }

    /// Typed calls and tools write at a member while its group runs no command.
    @ParameterizedTest
    @CsvSource({"SUBSCRIBE, __keyevent@0__:set", "PSUBSCRIBE, __keyspace@*"})
    void aKeyEventOfAMemberCountsDuringAHandOver(String command, String channel) throws Exception {
        writer.ask("CONFIG", "SET", "notify-keyspace-events", "KE$");
        subscriber.ask(command, channel);
        var arrival = depart();
        writer.ask("SET", "a", "1");
        arriveAt(GATHERING, arrival);
        assertThat(subscriber.answer()).isEqualTo("closed");
    }

    @Test
    void aKeyEventDoesNotCountForOtherChannels() throws Exception {
        writer.ask("CONFIG", "SET", "notify-keyspace-events", "KE$");
        subscriber.ask("SUBSCRIBE", "news");
        var arrival = depart();
        writer.ask("SET", "a", "1");
        arriveAt(PRIMARY, arrival);
        assertThat(subscriber.ask("PING")).contains("pong");
    }

    @Test
    void aMessageOfAnotherShardCountsDuringAHandOver() throws Exception {
        subscriber.ask("SUBSCRIBE", "news");
        var arrival = depart();
        group.door("a").deliver(Bytes.of("news"), Bytes.of("hello"));
        arriveAt(GATHERING, arrival);
        assertThat(subscriber.answer()).isEqualTo("closed");
    }

    @Test
    void anExpiryCounts() throws Exception {
        writer.ask("CONFIG", "SET", "notify-keyspace-events", "Ex");
        writer.ask("SET", "a", "1", "PX", "100");
        subscriber.ask("SUBSCRIBE", "__keyevent@0__:expired");
        var arrival = depart();
        group.replicas.pass(Duration.ofMillis(200));
        arriveAt(PRIMARY, arrival);
        assertThat(subscriber.answer()).isEqualTo("closed");
    }

    @Test
    void aLateCacheIsEmptiedInstead() throws Exception {
        subscriber.ask("HELLO", "3");
        subscriber.ask("CLIENT", "TRACKING", "ON");
        subscriber.ask("GET", "a");
        var arrival = depart();
        writer.ask("SET", "a", "1");
        writer.ask("PUBLISH", "news", "hello");
        arriveAt(PRIMARY, arrival);
        assertThat(subscriber.answer()).isEqualTo(">[\"invalidate\", nil]");
        assertThat(subscriber.ask("GET", "a")).isEqualTo("\"1\"");
    }
}
