/// Checkers of bounds on bytes and time. Each belongs to a script, a run with few faults, because
/// it would need an excuse for every other fault.
package io.minidote.sim.bound;
