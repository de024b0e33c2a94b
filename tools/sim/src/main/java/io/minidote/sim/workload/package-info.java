/// The objects and updates of simulated clients. Clients send them, and checkers recognise them.
package io.minidote.sim.workload;
