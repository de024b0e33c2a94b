package scenarios;

import jakarta.servlet.http.HttpSessionListener;
import java.util.List;
import org.springframework.boot.web.servlet.ServletListenerRegistrationBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.authority.SimpleGrantedAuthority;
import org.springframework.security.core.session.SessionRegistryImpl;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.session.HttpSessionEventPublisher;

/// Each user has the password `secret`, and may have one session.
@Configuration(proxyBeanMethods = false)
class Logins {

    static final class Member extends User {
        final int points;

        Member(String name, int points) {
            super(name, "{noop}secret", List.of(new SimpleGrantedAuthority("ROLE_MEMBER")));
            this.points = points;
        }
    }

    @Bean
    UserDetailsService members() {
        return name -> new Member(name, name.length());
    }

    @Bean
    ServletListenerRegistrationBean<HttpSessionListener> sessionEvents() {
        return new ServletListenerRegistrationBean<>(new HttpSessionEventPublisher());
    }

    /// These logins count in a registry that depends on the events of sessions.
    @Bean
    @Order(1)
    SecurityFilterChain withOwnRegistry(HttpSecurity http, ConfigurableApplicationContext context)
            throws Exception {
        var registry = new SessionRegistryImpl();
        context.addApplicationListener(registry);
        return http.securityMatcher("/staff/**")
                .csrf(csrf -> csrf.disable())
                .formLogin(form -> form.loginProcessingUrl("/staff/login"))
                .logout(logout -> logout.logoutUrl("/staff/logout"))
                .sessionManagement(sessions ->
                        sessions.maximumSessions(1)
                                .maxSessionsPreventsLogin(true)
                                .sessionRegistry(registry))
                .build();
    }

    @Bean
    @Order(2)
    SecurityFilterChain usual(HttpSecurity http) throws Exception {
        return http.authorizeHttpRequests(requests ->
                        requests.requestMatchers("/me").authenticated().anyRequest().permitAll())
                .csrf(csrf -> csrf.ignoringRequestMatchers("/actuator/**"))
                .formLogin(Customizer.withDefaults())
                .oauth2Login(Customizer.withDefaults())
                .sessionManagement(
                        sessions -> sessions.maximumSessions(1).maxSessionsPreventsLogin(true))
                .build();
    }
}
