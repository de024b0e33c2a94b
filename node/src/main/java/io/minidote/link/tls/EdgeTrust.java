package io.minidote.link.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/// The check of certificates at an edge. Its machine may boot with a date in the past, and learns
/// the time only from a hub. So a certificate counts before its beginning, but not after its end.
final class EdgeTrust implements X509TrustManager {

    private final List<X509Certificate> authorities;
    private final Supplier<Instant> clock;

    EdgeTrust(List<X509Certificate> authorities, Supplier<Instant> clock) {
        this.authorities = List.copyOf(authorities);
        this.clock = clock;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind)
            throws CertificateException {
        usual(chain).checkClientTrusted(chain, kind);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind)
            throws CertificateException {
        usual(chain).checkServerTrusted(chain, kind);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.toArray(X509Certificate[]::new);
    }

    /// The JDK's check for the present, or for the beginning of the chain if that is later.
    private X509TrustManager usual(X509Certificate[] chain) throws CertificateException {
        var beginnings = Stream.of(chain).map(each -> each.getNotBefore().toInstant());
        var time = Stream.concat(beginnings, Stream.of(clock.get())).max(Comparator.naturalOrder());
        try {
            var anchors = authorities.stream().map(each -> new TrustAnchor(each, null));
            var parameters = new PKIXBuilderParameters(anchors.collect(Collectors.toSet()), null);
            parameters.setRevocationEnabled(false);
            parameters.setDate(Date.from(time.orElseThrow()));
            var factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(new CertPathTrustManagerParameters(parameters));
            return (X509TrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException failed) {
            throw new CertificateException(failed);
        }
    }
}
