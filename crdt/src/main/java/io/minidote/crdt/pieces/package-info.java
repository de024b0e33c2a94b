/// Values on their way into another object: in copies, backups and imports.
package io.minidote.crdt.pieces;
