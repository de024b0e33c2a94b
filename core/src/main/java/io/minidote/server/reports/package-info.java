/// The greetings and reports that tell peers who is there and who has what.
///
/// Start reading at [PeerReports]. The hubs share the reports of the edges ([ForwardedReports]). An
/// edge gets no reports of distant members, and takes the stable clock from its peers
/// ([AdoptedStability]).
package io.minidote.server.reports;
