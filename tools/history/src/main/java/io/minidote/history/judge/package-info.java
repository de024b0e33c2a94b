/// Judges of histories, taken from the literature: one class for each rule.
///
/// If every value is written once, a read value identifies its writer. From that and the order of
/// each session follows the smallest causal order that the database can have had. Each rule
/// excludes certain reads in that order. The rules for registers are the bad patterns of Bouajjani,
/// Enea, Guerraoui and Hamza ("On Verifying Causal Consistency", POPL 2017). Sets and counters are
/// judged by the same order and by the semantics of their types. The session guarantees are those
/// of Terry et al. (PDIS 1994), atomic visibility that of Bailis et al. ("Scalable Atomic
/// Visibility with RAMP Transactions", SIGMOD 2014).
///
///     History ─► Case: writers, readers ─► CausalOrder ─► one Rule after the other ─► Judgement
///
/// A reported violation is certain: where clients could not observe the facts, the rule assumes the
/// case in favour of the database. Conversely, a history without violations proves nothing about
/// other histories.
///
/// The causal order is stored as one vector per transaction, with the number of its predecessors in
/// each session. Vectors share equal pieces, so long sessions need little memory. There is no
/// transitive closure, and no rule compares all pairs of transactions.
///
/// Start reading at [io.minidote.history.judge.Judge], then [io.minidote.history.judge.Case].
package io.minidote.history.judge;
