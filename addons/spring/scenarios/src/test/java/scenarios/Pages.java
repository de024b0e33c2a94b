package scenarios;

import jakarta.annotation.PreDestroy;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionAttributeListener;
import jakarta.servlet.http.HttpSessionBindingEvent;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionIdListener;
import jakarta.servlet.http.HttpSessionListener;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.security.core.Authentication;
import org.springframework.security.oauth2.core.oidc.user.OidcUser;
import org.springframework.security.web.csrf.CsrfToken;
import org.springframework.stereotype.Component;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.validation.BeanPropertyBindingResult;
import org.springframework.validation.BindingResult;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseBody;
import org.springframework.web.context.annotation.SessionScope;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

@Controller
class Pages {

    /// Records the calls of listeners.
    @Component
    static class Journal
            implements HttpSessionListener, HttpSessionIdListener, HttpSessionAttributeListener {
        final List<String> lines = new CopyOnWriteArrayList<>();

        @Override
        public void sessionCreated(HttpSessionEvent event) {
            lines.add("created");
            event.getSession().setAttribute("greeting", "hello");
        }

        @Override
        public void sessionIdChanged(HttpSessionEvent event, String formerId) {
            lines.add(event.getSession().getId().equals(formerId) ? "same id" : "new id");
        }

        @Override
        public void sessionDestroyed(HttpSessionEvent event) {
            lines.add("destroyed " + event.getSession().getAttribute("greeting"));
        }

        @Override
        public void attributeAdded(HttpSessionBindingEvent event) {
            lines.add("added " + event.getValue());
        }

        @Override
        public void attributeReplaced(HttpSessionBindingEvent event) {
            lines.add("replaced " + event.getValue());
        }

        @Override
        public void attributeRemoved(HttpSessionBindingEvent event) {
            lines.add("removed " + event.getValue());
        }
    }

    @Component
    @SessionScope
    static class Cart implements Serializable {
        private final Catalogue catalogue;
        private final Journal journal;
        private final List<String> products = new ArrayList<>();

        Cart(Catalogue catalogue, Journal journal) {
            this.catalogue = catalogue;
            this.journal = journal;
        }

        public List<String> add(String product) {
            products.add(product + " " + catalogue.value(product, product::length));
            return products;
        }

        @PreDestroy
        void discard() {
            journal.lines.add("cart discarded");
        }
    }

    static final class Form implements Serializable {
        public String getName() {
            return "x";
        }
    }

    record Receipt(long number) {}

    private final Cart cart;

    Pages(Cart cart) {
        this.cart = cart;
    }

    @GetMapping("/token")
    @ResponseBody
    String token(CsrfToken token) {
        return token.getToken();
    }

    @GetMapping("/me")
    @ResponseBody
    String me(Authentication login) {
        return switch (login.getPrincipal()) {
            case Logins.Member member -> member.getUsername() + " has " + member.points + " points";
            case OidcUser user -> user.getSubject() + " at " + user.getEmail();
            default -> "a " + login.getPrincipal().getClass();
        };
    }

    @GetMapping("/cart")
    @ResponseBody
    String add(@RequestParam String product) {
        return cart.add(product).toString();
    }

    @GetMapping("/submit")
    String submit(RedirectAttributes flash) {
        var errors = new BeanPropertyBindingResult(new Form(), "form");
        errors.rejectValue("name", "short");
        flash.addFlashAttribute("errors", errors);
        return "redirect:/result";
    }

    @GetMapping("/pay")
    String pay(RedirectAttributes flash) {
        flash.addFlashAttribute("receipt", new Receipt(7));
        return "redirect:/result";
    }

    @GetMapping({"/result", "/other"})
    @ResponseBody
    String result(Model model) {
        return model.getAttribute("errors") instanceof BindingResult errors
                ? errors.getFieldError().getCode() + " " + errors.getFieldValue("name")
                : String.valueOf(model.getAttribute("receipt"));
    }

    /// Sets the list only once.
    @GetMapping("/visit")
    @ResponseBody
    @SuppressWarnings("unchecked")
    String visit(HttpSession session) {
        if (session.getAttribute("visits") == null) {
            session.setAttribute("visits", new ArrayList<Integer>());
        }
        var visits = (List<Integer>) session.getAttribute("visits");
        visits.add(visits.size());
        return visits + " " + session.getMaxInactiveInterval();
    }

    @GetMapping("/session")
    @ResponseBody
    String change(@RequestParam List<String> steps, HttpServletRequest request) {
        var session = request.getSession();
        for (var step : steps) {
            switch (step) {
                case "forever" -> session.setMaxInactiveInterval(0);
                case "renew" -> request.changeSessionId();
                case "greet" -> session.setAttribute("greeting", "hei");
                case "end" -> session.invalidate();
                default -> throw new IllegalArgumentException(step);
            }
        }
        return "done";
    }
}
