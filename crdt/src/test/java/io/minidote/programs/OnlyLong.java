package io.minidote.programs;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// A test that runs only with `-Plong` or `-Dminidote.long=true`.
///
/// It repeats the behaviour of another test with other data, at a larger size, or with another
/// release or program.
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@EnabledIfSystemProperty(
        named = "minidote.long",
        matches = "true",
        disabledReason = "runs with -Plong or -Dminidote.long=true")
public @interface OnlyLong {}
