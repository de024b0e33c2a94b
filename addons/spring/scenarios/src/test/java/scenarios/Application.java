package scenarios;

import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;

/// An application that knows nothing of Minidote.
@SpringBootApplication(proxyBeanMethods = false)
@EnableCaching
class Application {

    static final String DOMAIN = "shop.example";

    static ConfigurableApplicationContext start(List<String> store, Provider provider) {
        var client = "spring.security.oauth2.client.";
        var properties = new ArrayList<>(store);
        properties.addAll(
                List.of(
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "server.shutdown=immediate",
                        "server.servlet.session.cookie.domain=" + DOMAIN,
                        "server.servlet.session.cookie.secure=true",
                        "server.servlet.session.cookie.same-site=strict",
                        "spring.main.banner-mode=off",
                        "spring.cache.cache-names=values,futures,loads,unused",
                        "management.endpoints.web.exposure.include=caches",
                        client + "registration.own.client-id=" + Provider.CLIENT,
                        client + "registration.own.client-secret=secret",
                        client + "registration.own.scope=openid",
                        client + "provider.own.issuer-uri=" + provider.issuer()));
        var arguments = properties.stream().map(each -> "--" + each).toArray(String[]::new);
        return SpringApplication.run(Application.class, arguments);
    }
}
