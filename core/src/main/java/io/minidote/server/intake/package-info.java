/// Takes in the data of peers: [RemoteApplier] frame by frame, [MergeHandler] as whole states.
@NullMarked
package io.minidote.server.intake;

import org.jspecify.annotations.NullMarked;
