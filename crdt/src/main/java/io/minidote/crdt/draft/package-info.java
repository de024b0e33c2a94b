/// The changes of one transaction to one object, before they become its effects.
package io.minidote.crdt.draft;
