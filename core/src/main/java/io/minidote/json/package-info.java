/// JSON as text: the parser, the compact form, and a view of values that copies nothing.
@NullMarked
package io.minidote.json;

import org.jspecify.annotations.NullMarked;
