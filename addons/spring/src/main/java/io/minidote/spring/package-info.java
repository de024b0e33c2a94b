/// Minidote in programs that use Spring Boot.
@NullMarked
package io.minidote.spring;

import org.jspecify.annotations.NullMarked;
