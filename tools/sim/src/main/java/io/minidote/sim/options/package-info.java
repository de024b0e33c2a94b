/// The choices that describe a run: its seed, its size, and the features that a seed may draw.
package io.minidote.sim.options;
