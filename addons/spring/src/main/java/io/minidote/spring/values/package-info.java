/// Cached values and attributes of sessions as bytes.
@NullMarked
package io.minidote.spring.values;

import org.jspecify.annotations.NullMarked;
