/// Spring's caches in the node.
@NullMarked
package io.minidote.spring.cache;

import org.jspecify.annotations.NullMarked;
