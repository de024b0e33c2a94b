/// Writes the folders of a secured cluster: `minidote init`.
///
/// A [Plan] has the address and ports of each node. [Templates] turns it into texts, which
/// [GeneratedFiles] writes unless they were edited. [Secrets] are written once. [ClusterFolder]
/// runs these steps.
package io.minidote.cli.init;
