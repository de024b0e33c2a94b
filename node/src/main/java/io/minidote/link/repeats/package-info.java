/// Short forms of the messages that members send again and again, although nothing has happened.
///
/// A *repeat* stands for one or more such messages. It names the latest whole message of each kind,
/// its *base*, and has only the bytes that differ. So an idle link carries the same few bytes,
/// regardless of the lengths of names and clocks. The replicas see only whole messages.
package io.minidote.link.repeats;
