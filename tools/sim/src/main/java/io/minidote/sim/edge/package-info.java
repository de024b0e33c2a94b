/// The edges of a simulated cluster: their roles, their one link to a hub, and their absences.
package io.minidote.sim.edge;
