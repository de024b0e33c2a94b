/// Takes in the data of peers: [RemoteApplier] frame by frame, [MergeHandler] as whole states.
package io.minidote.server.intake;
