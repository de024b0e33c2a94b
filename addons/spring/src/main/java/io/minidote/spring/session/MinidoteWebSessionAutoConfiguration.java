package io.minidote.spring.session;

import io.minidote.api.Minidote;
import io.minidote.spring.MinidoteAutoConfiguration;
import io.minidote.spring.store.SessionTimeout;
import io.minidote.spring.values.StoredValues;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.SessionRepository;
import org.springframework.session.UuidSessionIdGenerator;
import org.springframework.session.config.annotation.web.http.EnableSpringHttpSession;
import org.springframework.session.security.SpringSessionBackedSessionRegistry;

/// Keeps the sessions of a servlet application in the node, if it has Spring Session without
/// another store.
@AutoConfiguration(
        after = MinidoteAutoConfiguration.class,
        beforeName = {
            "org.springframework.boot.autoconfigure.session.SessionAutoConfiguration",
            "org.springframework.boot.session.autoconfigure.SessionAutoConfiguration"
        })
@ConditionalOnClass(SessionRepository.class)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnMissingClass({
    "org.springframework.session.data.redis.RedisSessionRepository",
    "org.springframework.session.jdbc.JdbcIndexedSessionRepository",
    "org.springframework.session.data.mongo.MongoIndexedSessionRepository",
    "org.springframework.session.hazelcast.HazelcastIndexedSessionRepository"
})
@ConditionalOnSingleCandidate(Minidote.class)
@ConditionalOnMissingBean(SessionRepository.class)
@EnableSpringHttpSession
public class MinidoteWebSessionAutoConfiguration {

    @Bean
    WebSessions sessionRepository(
            Minidote minidote, ApplicationContext context, ObjectProvider<SessionIdGenerator> ids) {
        if (minidote.node().configuration().shards().isPresent()) {
            throw new IllegalStateException(
                    "Minidote's web sessions need a database without shards; add another store of Spring Session, or remove that dependency");
        }
        return new WebSessions(
                minidote,
                StoredValues.of(context),
                ids.getIfAvailable(UuidSessionIdGenerator::getInstance),
                SessionTimeout.of(context.getEnvironment()),
                new SessionListeners(context));
    }

    @Bean
    ClockFilter minidoteClockFilter(Minidote minidote, Environment environment) {
        return new ClockFilter(minidote, CookieRules.of(environment));
    }

    /// Spring Security's own registry would count the logins of each instance separately.
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(SessionRegistry.class)
    static class Logins {
        @Bean
        @ConditionalOnMissingBean
        SessionRegistry minidoteSessionRegistry(WebSessions sessions) {
            return new SpringSessionBackedSessionRegistry<>(sessions);
        }
    }
}
