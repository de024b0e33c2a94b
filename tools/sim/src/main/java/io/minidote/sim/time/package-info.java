/// Virtual time: the agenda of events, the clocks of machines, and the trace of a run.
package io.minidote.sim.time;
