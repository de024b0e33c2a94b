package io.minidote.spring;

import io.minidote.api.Minidote;
import io.minidote.api.Session;
import io.minidote.node.Administration;
import io.minidote.node.Configuration;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.AbstractApplicationContextRunner;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.ClassUtils;

/// Programs with all parts of the starter, and faults between their nodes.
final class Programs {

    private Programs() {}

    static ApplicationContextRunner plain() {
        return withVariables(Map.of());
    }

    static ApplicationContextRunner inMemory(String... properties) {
        return plain().withPropertyValues("minidote.in-memory=true").withPropertyValues(properties);
    }

    /// The properties of a node in the only shard.
    static String[] shard(Path folder) {
        return new String[] {
            "minidote.data.dir=" + folder,
            "minidote.shard.name=s1",
            "minidote.shard.map=s1@127.0.0.1:1"
        };
    }

    static ApplicationContextRunner withVariables(Map<String, Object> variables) {
        return withStarter(new ApplicationContextRunner(), variables);
    }

    static <
                    R extends AbstractApplicationContextRunner<R, C, ?>,
                    C extends ConfigurableApplicationContext>
            R withStarter(R runner, Map<String, Object> variables) {
        var parts =
                ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                        .filter(name -> name.startsWith("io.minidote."))
                        .map(name -> ClassUtils.resolveClassName(name, null))
                        .toArray(Class<?>[]::new);
        return runner.withInitializer(
                        context -> {
                            isolate(context.getEnvironment(), variables);
                            AutoConfigurationPackages.register(
                                    (BeanDefinitionRegistry) context.getBeanFactory(),
                                    "io.minidote.spring");
                        })
                .withConfiguration(AutoConfigurations.of(parts))
                .withConfiguration(
                        AutoConfigurations.of(ApplicationAvailabilityAutoConfiguration.class));
    }

    /// Replaces the variables and system properties of the build.
    static void isolate(ConfigurableEnvironment environment, Map<String, Object> variables) {
        var name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        var sources = environment.getPropertySources();
        sources.replace(name, new SystemEnvironmentPropertySource(name, variables));
        sources.remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
    }

    /// Two replicas in memory.
    record Sites(Minidote kiel, Minidote oslo) implements AutoCloseable {

        static Sites open() {
            return open(Configuration.defaults());
        }

        static Sites open(Configuration configuration) {
            var both = Minidote.inMemory(List.of("kiel", "oslo"), configuration);
            return new Sites(both.get(0), both.get(1));
        }

        void cut() {
            settle();
            administer("cut", "oslo");
        }

        void heal() {
            administer("heal", "all");
            settle();
        }

        /// Waits until each replica has the updates of the other.
        void settle() {
            oslo.readObjects(List.of(), now(kiel).clock());
            kiel.readObjects(List.of(), now(oslo).clock());
        }

        private static Session now(Minidote db) {
            var session = db.session();
            session.read(List.of());
            return session;
        }

        private void administer(String... words) {
            var answer = new CompletableFuture<Administration.Answer>();
            kiel.node().administration().run(List.of(words), answer::complete);
            if (answer.join() instanceof Administration.Answer.Refused(var why)) {
                throw new AssertionError(why);
            }
        }

        @Override
        public void close() {
            kiel.close();
            oslo.close();
        }
    }
}
