/// The numbers of faults and of checks in runs.
package io.minidote.sim.tally;
