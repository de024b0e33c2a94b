package io.minidote.client;

import java.io.EOFException;
import java.io.StreamCorruptedException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/// The cause of a failed connection to a Redis port, in words for operators.
public record ConnectionFailure(Exception failed) {

    /// Whether no server took part. A load balancer without a server accepts a connection and
    /// closes it, which also ends a TLS handshake.
    public boolean isUnreachable() {
        return has(SocketException.class) || isClosed();
    }

    /// The reason why TLS failed; empty for other failures.
    ///
    /// @param ca the setting or option that names the trusted authority
    /// @param certificate the one that names the client's certificate
    public Optional<String> ofTls(String ca, String certificate) {
        if (!(failed instanceof SSLException) || isUnreachable()) {
            return Optional.empty();
        }
        var said = String.valueOf(failed.getMessage());
        var cause = causes().toList().getLast().getMessage();
        if (has(CertPathBuilderException.class) || said.contains("trust anchors")) {
            return Optional.of(
                    "an unknown authority has signed its certificate (%s); %s names that authority"
                            .formatted(cause, ca));
        }
        if (has(CertPathValidatorException.class) || has(CertificateException.class)) {
            return Optional.of("its certificate is not accepted: %s; see %s".formatted(cause, ca));
        }
        if (said.matches(".*fatal alert: (\\w*certificate\\w*|unknown_ca).*")) {
            return Optional.of(
                    "it wants a client certificate of an authority that it trusts; see "
                            + certificate);
        }
        return Optional.of(
                said.contains("unrecognized SSL message")
                        ? "the port speaks no TLS"
                        : "TLS failed: " + said);
    }

    public String text() {
        var said = String.valueOf(failed.getMessage());
        return switch (failed) {
            case UnknownHostException _ -> "there is no host of that name";
            case StreamCorruptedException _ when said.contains("'HTTP/") -> "it is an HTTP port";
            case SSLException _ when isClosed() -> "the connection was closed";
            default -> said;
        };
    }

    /// Whether an established connection was reset.
    public boolean isBroken() {
        return causes().anyMatch(cause ->
                String.valueOf(cause.getMessage()).matches("Broken pipe.*|Connection reset.*"));
    }

    /// Whether the other side has accepted the connection, and ended it.
    public boolean isClosed() {
        return has(EOFException.class);
    }

    private boolean has(Class<? extends Exception> kind) {
        return causes().anyMatch(kind::isInstance);
    }

    private Stream<Throwable> causes() {
        return Stream.<Throwable>iterate(failed, cause -> cause != null, Throwable::getCause);
    }
}
