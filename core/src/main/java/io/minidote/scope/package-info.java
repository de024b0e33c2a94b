/// The part of the data that an edge may read and change, as a value.
package io.minidote.scope;
