package io.minidote.spring;

import static java.util.Objects.requireNonNull;

import java.util.Map;
import java.util.function.Consumer;
import org.springframework.context.ApplicationContext;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.core.userdetails.User;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;

/// The steps of requests at a program's repository of sessions.
final class Sessions {

    static final String LOGIN = "SPRING_SECURITY_CONTEXT";

    private Sessions() {}

    static SecurityContextImpl login(String name) {
        var user = User.withUsername(name).password("").roles("BUYER").build();
        return new SecurityContextImpl(
                UsernamePasswordAuthenticationToken.authenticated(
                        user, null, user.getAuthorities()));
    }

    static String logIn(ApplicationContext context, String name) {
        return saveNew(context, Map.of(LOGIN, login(name)));
    }

    static String saveNew(ApplicationContext context, Map<String, Object> attributes) {
        var session = sessions(context).createSession();
        attributes.forEach(session::setAttribute);
        sessions(context).save(session);
        return session.getId();
    }

    static Session find(ApplicationContext context, String id) {
        return requireNonNull(sessions(context).findById(id));
    }

    static void change(ApplicationContext context, String id, Consumer<Session> change) {
        var session = find(context, id);
        change.accept(session);
        sessions(context).save(session);
    }

    @SuppressWarnings("unchecked") // the repository gets only its own sessions back
    static FindByIndexNameSessionRepository<Session> sessions(ApplicationContext context) {
        return context.getBean(FindByIndexNameSessionRepository.class);
    }
}
