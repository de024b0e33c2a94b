package io.minidote.link.tls;

import static io.minidote.link.LinkLog.LOG;

import io.minidote.base.Excerpt;
import io.minidote.broadcast.Role;
import io.minidote.link.TlsFiles;
import io.minidote.link.UnusableTls;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.PKIXReason;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The certificate and the authorities that connections are secured with: those between peers, in
/// which each side shows a certificate, or those of clients.
///
/// The files are read at the start, and again when they have changed. New connections use what they
/// have then; existing ones stay.
public final class Tls {

    private static final String REDIS_CERTIFICATE = "redis.tls.certificate";

    private static final String NOT_SIGNED = "its certificate was not signed by any of peer.tls.ca";

    private final String self;
    private final Role role;
    private final String others;
    private final Credentials.Files files;

    private volatile @Nullable Credentials credentials;

    /// What was last wrong with the files, so that it is said once.
    private String trouble = "";

    /// When the log may warn again that the certificate ends.
    private Instant nextWarning = Instant.MIN;

    /// For the peers of a hub.
    public Tls(String self, TlsFiles files) {
        this(self, Role.HUB, files);
    }

    public Tls(String self, Role role, TlsFiles files) {
        this(self, role, "its peers", Credentials.Files.of(files));
    }

    private Tls(String self, Role role, String others, Credentials.Files files) {
        this.self = self;
        this.role = role;
        this.others = others;
        this.files = files;
    }

    /// For the clients of a node.
    ///
    /// @param prefix of the settings that name the files, such as `redis.tls.`
    /// @param ca the authorities of clients' certificates, if they need one
    public static Tls ofClients(
            String self, String prefix, Path certificate, Path key, Optional<Path> ca) {
        return new Tls(
                self,
                Role.HUB,
                "clients",
                new Credentials.Files(prefix, certificate, key, ca, false));
    }

    /// What a client needs to call a node.
    ///
    /// @param prefix of the options that name the files
    /// @param ca the authorities of the node's certificate; without, those of the Java runtime
    /// @param own the client's certificate and its key, if it has one
    public static SSLContext toNodes(
            String prefix, Optional<Path> ca, Optional<Path> own, Optional<Path> key)
            throws UnusableTls {
        if (own.isPresent() && key.isPresent()) {
            return Credentials.read(new Credentials.Files(prefix, own.get(), key.get(), ca, false))
                    .context();
        }
        if (ca.isPresent()) {
            return Credentials.trusting(prefix + "ca", ca.get());
        }
        try {
            return SSLContext.getDefault();
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("each JDK has TLS", impossible);
        }
    }

    /// Whether the authority of the peers has signed the certificate of the Redis port.
    public static boolean isSignedForPeers(Path redisCertificate, Path peerCa) throws UnusableTls {
        return Credentials.isSigned(REDIS_CERTIFICATE, redisCertificate, "peer.tls.ca", peerCa);
    }

    /// Whether authorities follow the certificate of the Redis port in its file.
    public static boolean isChain(Path redisCertificate) throws UnusableTls {
        return Credentials.isChain(REDIS_CERTIFICATE, redisCertificate);
    }

    /// Reads the files for the first time. Nothing is connected before.
    public void read() throws UnusableTls {
        var read = Credentials.read(files);
        var node = read.node();
        if (files.isPeer() && node.isPresent() && !node.get().name().equals(self)) {
            throw new UnusableTls(
                    "peer.tls.certificate is '%s': it is for the node '%s', but node.name is '%s'"
                            .formatted(files.certificate(), node.get().name(), self));
        }
        if (files.isPeer() && node.isPresent() && !node.get().role().equals(role)) {
            throw new UnusableTls(
                    "peer.tls.certificate is '%s': it is for %s, but node.role and node.site make this node %s"
                            .formatted(files.certificate(), node.get().role(), role));
        }
        if (files.isPeer() && node.isEmpty()) {
            LOG.info(
                    "the certificate of {} names no node: its holders can use any name, also after an expulsion; minidote-certificates --nodes makes one for each node",
                    self);
        }
        credentials = read;
        LOG.info("{} speaks TLS with {}, as {}", self, others, read);
    }

    /// Reads the files again if they have changed. Called from time to time by one thread, on which
    /// no other thread waits.
    public void renew() {
        try {
            if (!current().current(files)) {
                read();
            }
            trouble = "";
            warn(Instant.now());
        } catch (UnusableTls unusable) {
            // One file may have been replaced and the other not yet.
            var why = String.valueOf(unusable.getMessage());
            if (!why.equals(trouble)) {
                trouble = why;
                LOG.warn("{} goes on with the certificate it has: {}", self, why);
            }
        }
    }

    /// Warns once a day.
    private void warn(Instant now) {
        if (now.isAfter(nextWarning)) {
            current().ending(now).ifPresent(warning -> LOG.warn("{}", warning));
            nextWarning = now.plus(Duration.ofDays(1));
        }
    }

    public SSLContext context() {
        return current().context();
    }

    /// The key with its chain of certificates; the same object until the files change.
    public KeyStore.PrivateKeyEntry identity() {
        return current().identity();
    }

    /// The earliest end in each file of certificates in use, by its setting.
    public Map<String, Instant> certificateEnds() {
        return Optional.ofNullable(credentials).map(Credentials::certificateEnds).orElse(Map.of());
    }

    /// Whether the certificate in use is valid for any name.
    public boolean isUnnamed() {
        return credentials != null && current().node().isEmpty();
    }

    private Credentials current() {
        return Objects.requireNonNull(credentials, "read() comes first");
    }

    /// Why a certificate is refused, by this node or by the other one, in words for operators.
    static String why(Exception failed) {
        for (Throwable cause = failed; cause != null; cause = cause.getCause()) {
            if (isOfOtherAuthority(cause)) {
                return NOT_SIGNED;
            }
            if (cause instanceof CertificateException && cause.getCause() == null) {
                return "its certificate is not accepted: " + said(cause);
            }
        }
        var said = said(failed);
        if (said.contains("Empty client certificate chain")) {
            return "it shows no certificate that any of peer.tls.ca has signed";
        }
        if (said.contains("Received fatal alert")) {
            return "it does not accept our certificate or our TLS, and its log says why: " + said;
        }
        return "it speaks no TLS as we do, though peer.tls.* must be set at all nodes or at none: "
                + said;
    }

    /// A new authority with the name of the old one fails only at the check of a signature.
    private static boolean isOfOtherAuthority(Throwable cause) {
        return cause instanceof CertPathBuilderException
                || cause instanceof CertPathValidatorException invalid
                        && (invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR
                                || invalid.getReason() == BasicReason.INVALID_SIGNATURE);
    }

    /// Why a handshake has failed, with the remedy if one is known.
    static String whyNoHandshake(Exception failed) {
        var why = why(failed);
        return why.equals(NOT_SIGNED)
                ? why
                        + ": if the authority is new, one of the two nodes lacks the new ca.pem and node.pem"
                : why;
    }

    private static String said(Throwable failed) {
        return Excerpt.of(String.valueOf(failed.getMessage()));
    }
}
