package io.minidote.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.minidote.api.Minidote;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/// Shows the node in Boot's probes, in Actuator's health, and in Micrometer.
@AutoConfiguration(
        after = MinidoteAutoConfiguration.class,
        before = ApplicationAvailabilityAutoConfiguration.class)
@ConditionalOnSingleCandidate(Minidote.class)
public class MinidoteMonitoringAutoConfiguration {

    private static final String SWITCH = "management.health.minidote.enabled";

    @Bean
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    @ConditionalOnProperty(name = SWITCH, matchIfMissing = true)
    NodeAvailability applicationAvailability(Minidote minidote) {
        return new NodeAvailability(new NodeHealth(minidote.node()));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    @ConditionalOnProperty(name = SWITCH, matchIfMissing = true)
    static class Boot4Health {
        @Bean
        @ConditionalOnMissingBean(name = "minidoteHealthIndicator")
        HealthIndicator minidoteHealthIndicator(Minidote minidote) {
            var health = new NodeHealth(minidote.node());
            return () -> {
                var verdict = health.verdict();
                return Health.status(verdict.status()).withDetails(verdict.reasons()).build();
            };
        }
    }

    /// Boot 3 has the same types in another package.
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
    @ConditionalOnMissingClass("org.springframework.boot.health.contributor.HealthIndicator")
    @ConditionalOnProperty(name = SWITCH, matchIfMissing = true)
    static class Boot3Health {
        @Bean
        @ConditionalOnMissingBean(name = "minidoteHealthIndicator")
        org.springframework.boot.actuate.health.HealthIndicator minidoteHealthIndicator(
                Minidote minidote) {
            var health = new NodeHealth(minidote.node());
            return () -> {
                var verdict = health.verdict();
                return org.springframework.boot.actuate.health.Health.status(verdict.status())
                        .withDetails(verdict.reasons())
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class Metrics {
        @Bean
        NodeMeters minidoteMeters(Minidote minidote) {
            return new NodeMeters(minidote.node());
        }
    }
}
