package shop;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/// Ordinary sessions, which all instances share. This example asks for no password.
@RestController
class Logins {

    @PostMapping("/login")
    void login(@RequestParam String user, HttpServletRequest request) {
        request.getSession().setAttribute("user", user);
        request.changeSessionId();
    }

    @PostMapping("/logout")
    void logout(HttpSession session) {
        session.invalidate();
    }

    @PutMapping(path = "/session", params = "language")
    void chooseLanguage(@RequestParam String language, HttpSession session) {
        session.setAttribute("language", language);
    }

    @PutMapping(path = "/session", params = "theme")
    void chooseTheme(@RequestParam String theme, HttpSession session) {
        session.setAttribute("theme", theme);
    }

    @GetMapping("/session")
    Map<String, Object> show(HttpSession session) {
        var attributes = new TreeMap<String, Object>();
        for (var name : Collections.list(session.getAttributeNames())) {
            attributes.put(name, session.getAttribute(name));
        }
        return attributes;
    }
}
