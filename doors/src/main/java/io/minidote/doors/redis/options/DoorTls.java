package io.minidote.doors.redis.options;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// TLS at the ports for clients: by BoringSSL where that is possible, otherwise by the JDK.
public final class DoorTls {

    private static final Logger LOG = LoggerFactory.getLogger(DoorTls.class);

    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    /// The kinds of keys that Netty passes to BoringSSL.
    private static final List<String> NATIVE_KEYS = List.of("RSA", "EC");

    private final Supplier<SSLContext> context;
    private final Supplier<KeyStore.PrivateKeyEntry> identity;
    private final boolean needsCertificate;

    /// The identity of [#nativeContext].
    private KeyStore.PrivateKeyEntry prepared;

    private Optional<SslContext> nativeContext;

    /// Both suppliers are asked for each connection, so a renewed certificate is used at once.
    ///
    /// @param identity the key and the certificates of the context
    /// @param needsCertificate whether clients have to show a certificate, too
    public DoorTls(
            Supplier<SSLContext> context,
            Supplier<KeyStore.PrivateKeyEntry> identity,
            boolean needsCertificate) {
        this.context = context;
        this.identity = identity;
        this.needsCertificate = needsCertificate;
        prepared = identity.get();
        nativeContext = prepare();
    }

    /// The handler for a new connection.
    @SuppressWarnings("exports") // only the doors call it
    public SslHandler handler(ByteBufAllocator buffers) {
        return nativeContext().map(fast -> fast.newHandler(buffers)).orElseGet(this::jdkHandler);
    }

    /// Whether new connections use BoringSSL.
    public boolean isNative() {
        return nativeContext().isPresent();
    }

    private SslHandler jdkHandler() {
        var engine = context.get().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(PROTOCOLS);
        engine.setNeedClientAuth(needsCertificate);
        return new SslHandler(engine);
    }

    private synchronized Optional<SslContext> nativeContext() {
        var newest = identity.get();
        if (!newest.equals(prepared)) {
            prepared = newest;
            nativeContext = prepare();
        }
        return nativeContext;
    }

    private Optional<SslContext> prepare() {
        var key = prepared.getPrivateKey();
        if (needsCertificate) {
            // BoringSSL would refuse clients with keys of Ed25519 or P-521.
            return fallback("redis.tls.ca is set");
        }
        if (!NATIVE_KEYS.contains(key.getAlgorithm())) {
            return fallback("the key is of %s, not of RSA or EC".formatted(key.getAlgorithm()));
        }
        if (!OpenSsl.isAvailable()) {
            return fallback(
                    "the native library needs Linux, and %s without noexec: %s"
                            .formatted(
                                    System.getProperty("java.io.tmpdir"),
                                    OpenSsl.unavailabilityCause()));
        }
        var chain =
                Stream.of(prepared.getCertificateChain()).map(X509Certificate.class::cast).toList();
        var ciphers =
                Stream.of(context.get().getDefaultSSLParameters().getCipherSuites())
                        .filter(OpenSsl::isCipherSuiteAvailable)
                        .toList();
        try {
            return Optional.of(
                    SslContextBuilder.forServer(key, chain)
                            .sslProvider(SslProvider.OPENSSL)
                            .protocols(PROTOCOLS)
                            .ciphers(ciphers)
                            .option(OpenSslContextOption.USE_TASKS, false)
                            .build());
        } catch (SSLException refused) {
            return fallback(refused.toString());
        }
    }

    private static Optional<SslContext> fallback(String why) {
        LOG.info("clients get the JDK's TLS, which is slower than the native one: {}", why);
        return Optional.empty();
    }
}
