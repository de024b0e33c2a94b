/// Runs intents and applies transactions.
///
/// [io.minidote.execution.WorkingState] is the one mutable copy of the data. An intent changes
/// nothing while it runs: its changes are kept beside the working state, and are applied once
/// nothing can refuse them any more. So no transaction is ever rolled back.
///
/// A request opens each key once, and changes drafts of its objects.
///
/// Start reading at [io.minidote.execution.TransactionBuilder].
package io.minidote.execution;
