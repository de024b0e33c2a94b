package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.options.DoorTls;
import io.minidote.doors.users.UserData;
import io.minidote.doors.users.Users;
import io.minidote.link.UnusableTls;
import io.minidote.link.tls.Tls;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.node.PasswordLine;
import io.minidote.node.Setting;
import io.minidote.node.WrongConfiguration;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The password and the certificate of a server's doors. Their files are read again after a change.
public final class DoorSecurity implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DoorSecurity.class);

    private static final long RENEW_SECONDS = 2;

    private final Configuration configuration;
    private final Optional<Tls> tls;
    private final Optional<DoorTls> doorTls;
    private final CountDownLatch closed = new CountDownLatch(1);
    private Optional<Bytes> password;

    /// The latest fault of the password file, so that it is logged once.
    private String trouble = "";

    private DoorSecurity(Configuration configuration) throws UnusableTls {
        this.configuration = configuration;
        password = configuredPassword().map(Bytes::of);
        tls =
                configuration
                        .get(Setting.REDIS_TLS_CERTIFICATE)
                        .map(certificate ->
                                Tls.ofClients(
                                        configuration.get(Setting.NODE_NAME),
                                        "redis.tls.",
                                        certificate,
                                        configuration.get(Setting.REDIS_TLS_KEY).orElseThrow(),
                                        configuration.get(Setting.REDIS_TLS_CA)));
        if (tls.isPresent()) {
            tls.get().read();
        }
        doorTls =
                tls.map(each ->
                        new DoorTls(
                                each::context,
                                each::identity,
                                configuration.get(Setting.REDIS_TLS_CA).isPresent()));
    }

    /// Reads the files in a configuration.
    ///
    /// @throws WrongConfiguration if a file is unusable
    public static DoorSecurity of(Configuration configuration) {
        try {
            return new DoorSecurity(configuration);
        } catch (UnusableTls wrong) {
            throw new WrongConfiguration(String.valueOf(wrong.getMessage()));
        }
    }

    private Optional<String> configuredPassword() {
        var file = configuration.get(Setting.REDIS_PASSWORD_FILE);
        try {
            return file.isPresent()
                    ? Optional.of(PasswordLine.read(file.get()))
                    : Optional.of(configuration.get(Setting.REDIS_PASSWORD))
                            .filter(text -> !text.isEmpty());
        } catch (IOException unreadable) {
            throw new WrongConfiguration(
                    "redis.password-file is '%s': %s"
                            .formatted(file.orElseThrow(), unreadable.getMessage()));
        }
    }

    public Optional<Bytes> password() {
        return password;
    }

    public Optional<DoorTls> tls() {
        return doorTls;
    }

    public Map<String, Instant> certificateEnds() {
        return tls.map(Tls::certificateEnds).orElse(Map.of());
    }

    /// Keeps unknown peers away from a node while its clients need a login or a certificate.
    public void guardPeers(Node node, Users users) {
        var needsCertificate = configuration.get(Setting.REDIS_TLS_CA).isPresent();
        node.reportLogins(() -> needsCertificate || !users.areOpen(UserData.of(node.view())));
    }

    /// Updates the open doors after a change of the files.
    public void renew(Users users) {
        if (tls.isPresent() || configuration.get(Setting.REDIS_PASSWORD_FILE).isPresent()) {
            Thread.ofPlatform().daemon().name("renew-credentials").start(() -> follow(users));
        }
    }

    private void follow(Users users) {
        try {
            while (!closed.await(RENEW_SECONDS, TimeUnit.SECONDS)) {
                tls.ifPresent(Tls::renew);
                configuration
                        .get(Setting.REDIS_PASSWORD_FILE)
                        .ifPresent(file -> renewPassword(users, file));
            }
        } catch (InterruptedException closing) {
            LOG.debug("the files are not read any more");
        }
    }

    private void renewPassword(Users users, Path file) {
        try {
            var now = Optional.of(Bytes.of(PasswordLine.read(file)));
            trouble = "";
            if (!now.equals(password)) {
                password = now;
                users.password(now);
                LOG.info("the password changed with redis.password-file");
            }
        } catch (IOException unreadable) {
            var why = String.valueOf(unreadable.getMessage());
            if (!why.equals(trouble)) {
                trouble = why;
                LOG.warn("the password stays unchanged, because of redis.password-file: {}", why);
            }
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
