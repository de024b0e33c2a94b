package io.minidote.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/// Gives each test a new cluster in memory, which is closed after it.
///
/// Parameters of the type `Minidote` are the replicas in their order; one of the type
/// `List<Minidote>` has all of them.
///
/// ```java
/// @MinidoteTest(replicas = {"kiel", "oslo"})
/// class CartTest {
///     @Test
///     void cartsAreMerged(Minidote kiel, Minidote oslo) { … }
/// }
/// ```
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(ClusterInMemory.class)
public @interface MinidoteTest {

    /// The names of the replicas.
    String[] replicas() default {"minidote"};

    /// The names of further replicas that are edges. They follow the others.
    String[] edges() default {};
}
