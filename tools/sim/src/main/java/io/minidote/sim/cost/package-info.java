/// Counts the bytes and messages that clusters without faults send.
package io.minidote.sim.cost;
