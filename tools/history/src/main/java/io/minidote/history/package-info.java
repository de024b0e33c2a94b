/// Recorded requests and replies of clients: the caller, the times, and the results.
///
/// A history describes a run without the inner workings of the database: sessions, their
/// transactions in order, and the writes and reads of each transaction. It is a file of lines that
/// other programs can read and write; docs/contributing/history-format.md specifies it. This
/// package uses no code of the product for replicas, clocks or data types, so it cannot repeat
/// their mistakes.
///
/// Start reading at [io.minidote.history.Transaction].
package io.minidote.history;
