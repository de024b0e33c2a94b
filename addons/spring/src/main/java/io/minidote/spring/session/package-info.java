/// Spring Session's web sessions in the node.
@NullMarked
package io.minidote.spring.session;

import org.jspecify.annotations.NullMarked;
