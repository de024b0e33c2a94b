package scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.HttpCookie;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A client that sends back all cookies, and follows no redirect by itself.
final class Browser {

    private static final HttpClient HTTP =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .build();

    private final URI site;
    private final Map<String, String> cookies = new TreeMap<>();

    Browser(URI site) {
        this.site = site;
    }

    /// Another browser with the same cookies.
    Browser copy() {
        var copy = new Browser(site);
        copy.cookies.putAll(cookies);
        return copy;
    }

    String page(String address) {
        var response = send("GET", address, "");
        assertThat(response.statusCode()).as(address).isEqualTo(200);
        return response.body();
    }

    /// The target of the redirect that answers a request.
    String redirect(String method, String address, String form) {
        var response = send(method, address, form);
        assertThat(response.statusCode()).as(address).isEqualTo(302);
        return response.headers().firstValue("Location").orElseThrow();
    }

    /// Posts a form with the session's token against forged requests.
    String submit(String address, String form) {
        return redirect("POST", address, "_csrf=" + page("/token") + "&" + form);
    }

    HttpResponse<String> send(String method, String address, String form) {
        var request =
                HttpRequest.newBuilder(site.resolve(address))
                        .timeout(Duration.ofMinutes(1))
                        .method(method, HttpRequest.BodyPublishers.ofString(form))
                        .header("Content-Type", "application/x-www-form-urlencoded");
        if (!cookies.isEmpty()) {
            request.header(
                    "Cookie",
                    cookies.entrySet().stream()
                            .map(Object::toString)
                            .collect(Collectors.joining("; ")));
        }
        try {
            var response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
            response.headers().allValues("Set-Cookie").stream()
                    .flatMap(header -> HttpCookie.parse(header).stream())
                    .forEach(cookie ->
                            cookies.compute(
                                    cookie.getName(),
                                    (_, _) -> cookie.hasExpired() ? null : cookie.getValue()));
            return response;
        } catch (IOException | InterruptedException failed) {
            throw new AssertionError(failed);
        }
    }
}
