package io.minidote.link.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;

/// The name of the node that a certificate is for: its first alternative name of the form
/// `urn:minidote:node:NAME`. A certificate without one is valid for any name.
final class NodeName {

    private static final String PREFIX = "urn:minidote:node:";

    private NodeName() {}

    static Optional<String> of(X509Certificate certificate) {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .map(entry -> String.valueOf(entry.get(1)))
                    .filter(name -> name.startsWith(PREFIX))
                    .map(name -> name.substring(PREFIX.length()))
                    .findFirst();
        } catch (CertificateParsingException unreadable) {
            return Optional.of(""); // valid for no node
        }
    }
}
