package scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.Date;

/// An OpenID provider on loopback that logs everyone in as Grace. Its code is the request's nonce.
final class Provider implements AutoCloseable {

    static final String CLIENT = "shop";

    private final RSAKey key = new RSAKeyGenerator(2048).keyID("only").generate();
    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);

    Provider() throws IOException, JOSEException {
        server.createContext(
                "/.well-known/openid-configuration",
                call ->
                        answer(
                                call,
                                """
                                {"issuer": "%1$s", "authorization_endpoint": "%1$s/authorize", "token_endpoint": "%1$s/token",
                                 "jwks_uri": "%1$s/keys", "subject_types_supported": ["public"]}
                                """
                                        .formatted(issuer())));
        server.createContext(
                "/keys", call -> answer(call, new JWKSet(key.toPublicJWK()).toString()));
        server.createContext("/authorize", Provider::authorize);
        server.createContext("/token", this::token);
        server.start();
    }

    String issuer() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private static void authorize(HttpExchange call) throws IOException {
        var query = URLUtils.parseParameters(call.getRequestURI().getRawQuery());
        var back =
                "%s?code=%s&state=%s"
                        .formatted(
                                query.get("redirect_uri").getFirst(),
                                query.get("nonce").getFirst(),
                                URLEncoder.encode(query.get("state").getFirst(), UTF_8));
        call.getResponseHeaders().add("Location", back);
        call.sendResponseHeaders(302, -1);
        call.close();
    }

    private void token(HttpExchange call) throws IOException {
        var form =
                URLUtils.parseParameters(new String(call.getRequestBody().readAllBytes(), UTF_8));
        var claims =
                new JWTClaimsSet.Builder()
                        .issuer(issuer())
                        .subject("grace")
                        .audience(CLIENT)
                        .issueTime(Date.from(Instant.now()))
                        .expirationTime(Date.from(Instant.now().plusSeconds(600)))
                        .claim("nonce", form.get("code").getFirst())
                        .claim("email", "grace@shop.example");
        var token =
                new SignedJWT(
                        new JWSHeader.Builder(JWSAlgorithm.RS256).keyID("only").build(),
                        claims.build());
        try {
            token.sign(new RSASSASigner(key));
        } catch (JOSEException failed) {
            throw new IOException(failed);
        }
        answer(
                call,
                """
                {"access_token": "any", "token_type": "Bearer", "id_token": "%s"}
                """
                        .formatted(token.serialize()));
    }

    private static void answer(HttpExchange call, String json) throws IOException {
        var bytes = json.getBytes(UTF_8);
        call.getResponseHeaders().add("Content-Type", "application/json");
        call.sendResponseHeaders(200, bytes.length);
        call.getResponseBody().write(bytes);
        call.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
