/// Random numbers from a seed, and the changes of documents and boards that are drawn from them.
package io.minidote.sim.random;
