package io.minidote.replica;

import io.minidote.base.Bytes;
import io.minidote.base.Fingerprint;
import io.minidote.state.RememberedReplies;
import io.minidote.state.SealedAnswer;
import io.minidote.transaction.RequestRecord;
import java.util.Optional;

/// A request with an id, and the rules that tell its repetition from another request.
///
/// @param seal the user and the content of the request; without it, the id alone decides
/// @param readsAll whether it may get a stored answer without a seal, whose user is unknown
public record NamedRequest(RequestId id, Optional<SealedAnswer.Seal> seal, boolean readsAll) {

    /// The user of requests that need no login.
    public static final Bytes DEFAULT_USER = Bytes.of("default");

    /// In place of this answer, the replica remembers its clock after the transaction, as text.
    public static final Bytes CLOCK_AS_ANSWER = Bytes.of("the clock of the transaction");

    public static final Response.Refused USED =
            new Response.Refused(
                    "this request id was used for another request: choose a new id for each request");

    public static final Response.Refused USED_BY_UNKNOWN =
            new Response.Refused(
                    "a request with this id was carried out by an earlier release, which did not record"
                            + " its user: only a Redis client that may read all keys gets its answer");

    public static NamedRequest of(RequestId id, Bytes user, Fingerprint content, boolean readsAll) {
        var seal = new SealedAnswer.Seal(new Fingerprint().add(user).finish(), content.finish());
        return new NamedRequest(id, Optional.of(seal), readsAll);
    }

    /// The part of the transaction that remembers this request.
    public RequestRecord record(Bytes answer) {
        return new RequestRecord(
                id.bytes(), seal.map(it -> new SealedAnswer(it, answer).stored()).orElse(answer));
    }

    /// The first answer, or a refusal if the id was used for another request. Empty if the user has
    /// not used the id.
    public Optional<Intent.Outcome> outcomeIn(RememberedReplies answers) {
        return answers.find(id.bytes(), seal.map(SealedAnswer.Seal::user))
                .map(first -> outcome(first.answer()));
    }

    private Intent.Outcome outcome(Bytes stored) {
        var sealed = SealedAnswer.of(stored);
        if (sealed.isEmpty()) {
            return readsAll || stored.length() == 0
                    ? new Intent.Outcome.Done(stored)
                    : new Intent.Outcome.Refused(USED_BY_UNKNOWN.why());
        }
        return seal.map(sealed.get().seal()::equals).orElse(true)
                ? new Intent.Outcome.Done(sealed.get().answer())
                : new Intent.Outcome.Refused(USED.why());
    }
}
