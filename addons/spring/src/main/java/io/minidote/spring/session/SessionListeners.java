package io.minidote.spring.session;

import jakarta.servlet.ServletContext;
import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionAttributeListener;
import jakarta.servlet.http.HttpSessionBindingEvent;
import jakarta.servlet.http.HttpSessionBindingListener;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionIdListener;
import jakarta.servlet.http.HttpSessionListener;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.web.servlet.ServletListenerRegistrationBean;
import org.springframework.context.ApplicationContext;
import org.springframework.session.events.AbstractSessionEvent;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.web.http.SessionEventHttpSessionListenerAdapter;
import org.springframework.util.function.SingletonSupplier;

/// Publishes the events of Spring Session, and calls the servlet listeners that it leaves out. As
/// in a servlet container, a listener that fails does not fail the request.
final class SessionListeners {

    private static final Logger LOG = LoggerFactory.getLogger(SessionListeners.class);

    private final ApplicationContext context;

    // Found at their first use, because a listener may depend on the repository.
    private final Supplier<List<HttpSessionListener>> ofLives;
    private final Supplier<List<HttpSessionIdListener>> ofIds;
    private final Supplier<List<HttpSessionAttributeListener>> ofAttributes;

    SessionListeners(ApplicationContext context) {
        this.context = context;
        ofLives =
                SingletonSupplier.of(() -> {
                    // Spring Session calls those that are beans.
                    var others = new ArrayList<>(registered(HttpSessionListener.class).toList());
                    others.removeAll(beans(HttpSessionListener.class).toList());
                    return others;
                })
                        ::obtain;
        ofIds = SingletonSupplier.of(() -> all(HttpSessionIdListener.class))::obtain;
        ofAttributes = SingletonSupplier.of(() -> all(HttpSessionAttributeListener.class))::obtain;
    }

    void publish(AbstractSessionEvent event) {
        call(() -> context.publishEvent(event));
        ofLives.get().forEach(listener -> call(() -> adapter(listener).onApplicationEvent(event)));
    }

    void idChanged(WebSession session, String formerId) {
        for (var listener : ofIds.get()) {
            call(() -> listener.sessionIdChanged(new HttpSessionEvent(http(session)), formerId));
        }
    }

    void attributeChanged(
            WebSession session, String name, @Nullable Object previous, @Nullable Object value) {
        if (previous == null && value == null) {
            return;
        }
        for (var listener : ofAttributes.get()) {
            var event =
                    new HttpSessionBindingEvent(
                            http(session), name, previous == null ? value : previous);
            if (previous == null) {
                call(() -> listener.attributeAdded(event));
            } else if (value == null) {
                call(() -> listener.attributeRemoved(event));
            } else {
                call(() -> listener.attributeReplaced(event));
            }
        }
    }

    /// Takes the attributes from a session that has ended. That destroys its `@SessionScope` beans.
    void unbind(WebSession session) {
        for (var name : session.getAttributeNames()) {
            Object value = session.getAttribute(name);
            if (value instanceof HttpSessionBindingListener listener) {
                call(() ->
                        listener.valueUnbound(
                                new HttpSessionBindingEvent(http(session), name, value)));
            }
            attributeChanged(session, name, value, null);
        }
    }

    /// Spring Session shows its `HttpSession` only to a listener.
    private HttpSession http(WebSession session) {
        var shown = new ArrayList<HttpSession>();
        var listener =
                new HttpSessionListener() {
                    @Override
                    public void sessionCreated(HttpSessionEvent event) {
                        shown.add(event.getSession());
                    }
                };
        adapter(listener).onApplicationEvent(new SessionCreatedEvent(this, session));
        return shown.getFirst();
    }

    private SessionEventHttpSessionListenerAdapter adapter(HttpSessionListener listener) {
        var adapter = new SessionEventHttpSessionListenerAdapter(List.of(listener));
        context.getBeanProvider(ServletContext.class).ifAvailable(adapter::setServletContext);
        return adapter;
    }

    private <T> List<T> all(Class<T> type) {
        return Stream.concat(registered(type), beans(type)).distinct().toList();
    }

    private <T> Stream<T> beans(Class<T> type) {
        return context.getBeanProvider(type).orderedStream();
    }

    private <T> Stream<T> registered(Class<T> type) {
        return beans(ServletListenerRegistrationBean.class)
                .filter(registration -> registration.isEnabled())
                .<Object>map(registration -> registration.getListener())
                .filter(type::isInstance)
                .map(type::cast);
    }

    private static void call(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException failed) {
            LOG.error("a listener of sessions has failed", failed);
        }
    }
}
