import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.util.Objects;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/// A shop for WebSessionsPageTest. Each argument is a site: the port for browsers, a colon, and the
/// port of its node.
@EnableAutoConfiguration
@RestController
public class Shop {

    public static void main(String[] sites) {
        Thread.currentThread().setContextClassLoader(Shop.class.getClassLoader());
        for (var site : sites) {
            var ports = site.split(":");
            new SpringApplication(Shop.class, ClockCookie.class)
                    .run(
                            "--server.address=127.0.0.1",
                            "--server.port=" + ports[0],
                            "--spring.data.redis.url=redis://127.0.0.1:" + ports[1],
                            "--clock-cookie.secret=the same at all sites");
        }
        System.out.println("the shop is open");
    }

    @GetMapping("/cart")
    String cart(HttpSession session) {
        return Objects.toString(session.getAttribute("cart"), "cart:");
    }

    @GetMapping("/add")
    String add(HttpSession session, @RequestParam("item") String item) {
        session.setAttribute("cart", cart(session) + " " + item);
        return cart(session);
    }

    @GetMapping("/add-and-redirect")
    void addAndRedirect(
            HttpSession session, @RequestParam("item") String item, HttpServletResponse response)
            throws IOException {
        add(session, item);
        response.sendRedirect("/cart");
    }

    @GetMapping("/add-silently")
    void addSilently(HttpSession session, @RequestParam("item") String item) {
        add(session, item);
    }
}
