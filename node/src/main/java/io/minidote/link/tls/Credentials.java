package io.minidote.link.tls;

import io.minidote.base.Excerpt;
import io.minidote.base.SavedText;
import io.minidote.link.TlsFiles;
import io.minidote.link.UnusableTls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.crypto.spec.PBEParameterSpec;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/// The certificate of a node, its key, and the authorities it trusts: the files of `peer.tls.…` or
/// `redis.tls.…` as they were read at one moment.
///
/// Those of `peer.tls.…` are checked as a peer would check them, so a node that every peer would
/// refuse does not start. Only the dates of an edge's certificate don't count for that: an edge
/// serves after every start, and its clock may be wrong.
public final class Credentials {

    /// The most that is read of one file.
    private static final int MAX_FILE_BYTES = 1 << 20;

    /// Time before the end of a certificate in which the log and the status warn of it.
    public static final Duration NOTICE = Duration.ofDays(14);

    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String PRIVATE_KEY = "PRIVATE KEY";

    /// None: they are in memory only.
    private static final char[] PASSWORD = {};

    /// One round, because there is no password to protect. The usual 10,000 rounds would cost more
    /// than a handshake, at each attempt to reach another shard.
    private static final KeyStore.PasswordProtection PROTECTION =
            new KeyStore.PasswordProtection(
                    PASSWORD, "PBEWithHmacSHA256AndAES_256", new PBEParameterSpec(new byte[16], 1));

    /// The settings that name the files.
    ///
    /// @param prefix such as `peer.tls.`
    /// @param ca nothing where any client may connect
    /// @param isPeer whether all that the authorities have signed trust each other
    record Files(String prefix, Path certificate, Path key, Optional<Path> ca, boolean isPeer) {

        static Files of(TlsFiles peers) {
            return new Files(
                    "peer.tls.", peers.certificate(), peers.key(), Optional.of(peers.ca()), true);
        }
    }

    /// One of the files and its content.
    private record Content(String setting, Path path, byte[] bytes) {

        static Content read(String setting, Path path) throws UnusableTls {
            try (var in = java.nio.file.Files.newInputStream(path)) {
                var bytes = in.readNBytes(MAX_FILE_BYTES + 1);
                var content = new Content(setting, path, bytes);
                if (bytes.length > MAX_FILE_BYTES) {
                    throw content.unusable("it has more than %d bytes", MAX_FILE_BYTES);
                }
                return content;
            } catch (UnusableTls large) {
                throw large;
            } catch (IOException failed) {
                var why =
                        switch (failed) {
                            case NoSuchFileException _ -> "there is no such file";
                            case AccessDeniedException _ ->
                                    "user %s may not read it"
                                            .formatted(System.getProperty("user.name"));
                            default -> "it cannot be read: " + failed.getMessage();
                        };
                throw new UnusableTls(
                        "%s is '%s': %s; expected a file in PEM".formatted(setting, path, why),
                        failed);
            }
        }

        List<Pem> pems() throws UnusableTls {
            try {
                return Pem.all(SavedText.decode(bytes));
            } catch (IllegalArgumentException wrong) {
                throw unusable("it is not PEM: %s", String.valueOf(wrong.getMessage()));
            }
        }

        UnusableTls unusable(String why, Object... values) {
            return new UnusableTls(
                    "%s is '%s': %s".formatted(setting, path, why.formatted(values)));
        }

        boolean same(Content other) {
            return Arrays.equals(bytes, other.bytes);
        }
    }

    private final List<Content> contents;
    private final SSLContext context;
    private final X509Certificate own;
    private final KeyStore.PrivateKeyEntry identity;
    private final Map<String, Instant> ends = new TreeMap<>();

    /// The certificate of the own chain that ends first.
    private final X509Certificate shortest;

    private Credentials(List<Content> contents, boolean isPeer) throws UnusableTls {
        this.contents = contents;
        var certificate = contents.get(0);
        var chain = certificates(certificate);
        own = chain.getFirst();
        shortest = firstToEnd(chain);
        ends.put(certificate.setting(), end(shortest));
        var isEdge = node().filter(node -> node.role().isEdge()).isPresent();
        if (!isEdge) {
            demandValid(certificate, own);
        }
        var key = key(contents.get(1), own);
        identity = new KeyStore.PrivateKeyEntry(key, chain.toArray(X509Certificate[]::new));
        try {
            var keys = KeyStore.getInstance("PKCS12");
            keys.load(null, PASSWORD);
            keys.setEntry("node", identity, PROTECTION);
            var keyManagers =
                    KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keyManagers.init(keys, PASSWORD);

            context = SSLContext.getInstance("TLS");
            if (contents.size() == 2) {
                context.init(keyManagers.getKeyManagers(), null, null);
            } else {
                var authorities = certificates(contents.get(2));
                ends.put(contents.get(2).setting(), end(firstToEnd(authorities)));
                var trust = isEdge ? new EdgeTrust(authorities, Instant::now) : trust(authorities);
                if (isPeer) {
                    var ofOwn = isEdge ? new EdgeTrust(authorities, () -> Instant.EPOCH) : trust;
                    demandBelievable(certificate, chain, contents.get(2), ofOwn);
                }
                context.init(keyManagers.getKeyManagers(), new TrustManager[] {trust}, null);
            }
        } catch (IOException | GeneralSecurityException failed) {
            throw unusable(failed);
        }
    }

    private static X509Certificate firstToEnd(List<X509Certificate> certificates) {
        return Collections.min(certificates, Comparator.comparing(Credentials::end));
    }

    private static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    private static UnusableTls unusable(Exception failed) {
        return failed instanceof UnusableTls unusable
                ? unusable
                : new UnusableTls("TLS cannot be used: " + failed, failed);
    }

    /// Reads the files as they are now.
    static Credentials read(Files files) throws UnusableTls {
        return new Credentials(contents(files), files.isPeer());
    }

    public static Credentials read(TlsFiles files) throws UnusableTls {
        return read(Files.of(files));
    }

    private static List<Content> contents(Files files) throws UnusableTls {
        var contents = new ArrayList<Content>();
        contents.add(Content.read(files.prefix() + "certificate", files.certificate()));
        contents.add(Content.read(files.prefix() + "key", files.key()));
        if (files.ca().isPresent()) {
            contents.add(Content.read(files.prefix() + "ca", files.ca().get()));
        }
        return contents;
    }

    private static X509TrustManager trust(List<X509Certificate> trusted)
            throws IOException, GeneralSecurityException {
        var authorities = KeyStore.getInstance("PKCS12");
        authorities.load(null, PASSWORD);
        for (var i = 0; i < trusted.size(); i++) {
            authorities.setCertificateEntry("ca-" + i, trusted.get(i));
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authorities);
        return (X509TrustManager) trust.getTrustManagers()[0];
    }

    /// What a client without a certificate needs to call a server.
    ///
    /// @param ca the authorities it trusts
    static SSLContext trusting(String setting, Path ca) throws UnusableTls {
        try {
            var context = SSLContext.getInstance("TLS");
            var trust = trust(certificates(Content.read(setting, ca)));
            context.init(null, new TrustManager[] {trust}, null);
            return context;
        } catch (IOException | GeneralSecurityException failed) {
            throw unusable(failed);
        }
    }

    /// Whether an authority in `ca` has signed the certificate of a server.
    static boolean isSigned(String setting, Path certificate, String caSetting, Path ca)
            throws UnusableTls {
        var chain = certificates(Content.read(setting, certificate));
        try {
            var trust = trust(certificates(Content.read(caSetting, ca)));
            trust.checkServerTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
            return true;
        } catch (CertificateException _) {
            return false;
        } catch (IOException | GeneralSecurityException failed) {
            throw unusable(failed);
        }
    }

    /// Whether a file has more than one certificate.
    static boolean isChain(String setting, Path file) throws UnusableTls {
        return certificates(Content.read(setting, file)).size() > 1;
    }

    /// The key with its chain of certificates.
    KeyStore.PrivateKeyEntry identity() {
        return identity;
    }

    public SSLContext context() {
        return context;
    }

    /// The node that the certificate is for; empty if it names none.
    Optional<CertifiedNode> node() {
        return CertifiedNode.of(own);
    }

    /// Whether the files are still what they were when these were read.
    boolean current(Files files) throws UnusableTls {
        var now = contents(files);
        for (var i = 0; i < now.size(); i++) {
            if (!now.get(i).same(contents.get(i))) {
                return false;
            }
        }
        return true;
    }

    /// The earliest end in each file of certificates, by its setting.
    Map<String, Instant> certificateEnds() {
        return Map.copyOf(ends);
    }

    /// A warning for operators from some days before the end of the certificate on.
    Optional<String> ending(Instant now) {
        var end = end(shortest);
        var left = Duration.between(now, end);
        if (left.compareTo(NOTICE) > 0) {
            return Optional.empty();
        }
        return Optional.of(
                "%s: the certificate of %s %s at %s, and no new connection is accepted afterwards. Replace the file; it is read again by itself"
                        .formatted(
                                contents.getFirst().path(),
                                shortest.getSubjectX500Principal(),
                                left.isNegative() ? "ended" : "ends",
                                end));
    }

    @Override
    public String toString() {
        return "%s, valid until %s".formatted(own.getSubjectX500Principal(), end(own));
    }

    private static List<X509Certificate> certificates(Content from) throws UnusableTls {
        var found = new ArrayList<X509Certificate>();
        try {
            var factory = CertificateFactory.getInstance("X.509");
            for (var pem : from.pems()) {
                if (pem.label().equals(CERTIFICATE)) {
                    var in = new ByteArrayInputStream(pem.bytes());
                    found.add((X509Certificate) factory.generateCertificate(in));
                }
            }
        } catch (CertificateException wrong) {
            throw from.unusable(
                    "it has a certificate that makes no sense: %s",
                    Excerpt.of(String.valueOf(wrong.getMessage())));
        }
        if (found.isEmpty()) {
            throw from.unusable(
                    "it has no certificate; expected PEM, -----BEGIN CERTIFICATE----- and so on");
        }
        return found;
    }

    private static void demandValid(Content from, X509Certificate certificate) throws UnusableTls {
        try {
            certificate.checkValidity();
        } catch (CertificateExpiredException | CertificateNotYetValidException _) {
            throw from.unusable(
                    "the certificate of %s is valid from %s to %s, which is not now",
                    certificate.getSubjectX500Principal(),
                    certificate.getNotBefore().toInstant(),
                    end(certificate));
        }
    }

    private static PrivateKey key(Content from, X509Certificate certificate) throws UnusableTls {
        var pems = from.pems();
        var encoded = pems.stream().filter(pem -> pem.label().equals(PRIVATE_KEY)).findFirst();
        if (encoded.isEmpty()) {
            throw from.unusable(
                    "it has %s; expected a key without a password in PKCS#8, -----BEGIN PRIVATE KEY----- and so on, which `openssl pkcs8 -topk8 -nocrypt -in %s` makes of any other",
                    pems.isEmpty()
                            ? "no key"
                            : String.join(", ", pems.stream().map(Pem::label).toList()),
                    from.path());
        }
        var algorithm = certificate.getPublicKey().getAlgorithm();
        try {
            var key =
                    KeyFactory.getInstance(algorithm)
                            .generatePrivate(new PKCS8EncodedKeySpec(encoded.get().bytes()));
            if (belong(key, certificate)) {
                return key;
            }
        } catch (GeneralSecurityException _) {
            // A key of another kind, or none at all.
        }
        throw from.unusable(
                "it is not the %s key of the certificate of %s in %s",
                algorithm,
                certificate.getSubjectX500Principal(),
                from.setting().replaceFirst("key$", "certificate"));
    }

    /// Whether what is signed with the key is taken for signed by the certificate's owner.
    private static boolean belong(PrivateKey key, X509Certificate certificate)
            throws GeneralSecurityException {
        var kind = key.getAlgorithm();
        var signature =
                Signature.getInstance(
                        switch (kind) {
                            case "RSA" -> "SHA256withRSA";
                            case "EC" -> "SHA256withECDSA";
                            default -> kind;
                        });
        var said = "minidote".getBytes(StandardCharsets.US_ASCII);
        signature.initSign(key);
        signature.update(said);
        var signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        signature.update(said);
        return signature.verify(signed);
    }

    /// Refuses what every peer with the same authorities would refuse. A node is called by some of
    /// its peers and calls others: it must be good for both.
    private static void demandBelievable(
            Content from, List<X509Certificate> chain, Content authorities, X509TrustManager peer)
            throws UnusableTls {
        var certificates = chain.toArray(X509Certificate[]::new);
        try {
            peer.checkServerTrusted(certificates, "UNKNOWN");
            peer.checkClientTrusted(certificates, "UNKNOWN");
        } catch (CertificateException refused) {
            throw from.unusable(
                    "the certificate of %s would be refused by every peer that trusts what is in peer.tls.ca, '%s': %s",
                    chain.getFirst().getSubjectX500Principal(),
                    authorities.path(),
                    Tls.why(refused));
        }
    }
}
