/// Tests of programs that use Minidote.
@NullMarked
package io.minidote.testing;

import org.jspecify.annotations.NullMarked;
