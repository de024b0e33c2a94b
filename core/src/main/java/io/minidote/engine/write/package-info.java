/// Makes a replica's own transactions. Start reading at [io.minidote.engine.write.Writer].
package io.minidote.engine.write;
