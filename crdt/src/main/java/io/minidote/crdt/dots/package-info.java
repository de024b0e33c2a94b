/// Dots with values, and totals for each origin: the building blocks of the data types.
package io.minidote.crdt.dots;
