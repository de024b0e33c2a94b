/// The requests of caches and web sessions to their node.
@NullMarked
package io.minidote.spring.store;

import org.jspecify.annotations.NullMarked;
