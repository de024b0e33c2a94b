package io.minidote.engine.context;

import io.minidote.clock.VectorClock;
import io.minidote.replica.CallId;
import java.time.Instant;

/// The request of an operator that this replica leaves the cluster, while it is carried out.
///
/// First the replica accepts no updates and waits until the reachable members have all its data.
/// Then it issues its own `Transaction.Forgotten`, and has left when they have that, too. If the
/// deadline passes before `Forgotten`, it stays a member. If it passes later, the replica starts
/// over as a new one, which reissues what the members lack.
///
/// @param needed what the reachable members must have before the next step
/// @param rebuilds whether the node starts over after it has left
public record Leave(CallId id, Instant deadline, VectorClock needed, boolean rebuilds) {}
