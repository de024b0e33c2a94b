/// Parts of the simulated network that know no nodes: a slow line, and the traffic of comparisons.
package io.minidote.sim.link;
