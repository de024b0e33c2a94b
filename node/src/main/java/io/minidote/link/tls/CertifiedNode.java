package io.minidote.link.tls;

import io.minidote.broadcast.Role;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The node that a certificate is for. Its first alternative name with the prefix
/// `urn:minidote:node:` continues with `NAME` for a hub, and with `NAME:edge` or `NAME:edge:SITE`
/// for an edge. A certificate without such a name is valid for any node.
///
/// No node can have a name with a colon, so the key of an edge is never valid for a hub.
public record CertifiedNode(String name, Role role) {

    private static final String PREFIX = "urn:minidote:node:";
    private static final Pattern EDGE = Pattern.compile("([^:]+):edge(?::([A-Za-z0-9._-]{1,64}))?");

    public static Optional<CertifiedNode> of(X509Certificate certificate) {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .map(entry -> String.valueOf(entry.get(1)))
                    .filter(name -> name.startsWith(PREFIX))
                    .map(name -> parse(name.substring(PREFIX.length())))
                    .findFirst();
        } catch (CertificateParsingException unreadable) {
            return Optional.of(new CertifiedNode("", Role.HUB)); // valid for no node
        }
    }

    private static CertifiedNode parse(String text) {
        var edge = EDGE.matcher(text);
        if (!edge.matches()) {
            return new CertifiedNode(text, Role.HUB);
        }
        var site = Optional.ofNullable(edge.group(2)).orElse("");
        return new CertifiedNode(edge.group(1), Role.edge(site.toLowerCase(Locale.ROOT)));
    }
}
