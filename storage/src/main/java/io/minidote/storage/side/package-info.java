/// Small files beside the log. Each is replaced as a whole, and a node starts without them.
package io.minidote.storage.side;
