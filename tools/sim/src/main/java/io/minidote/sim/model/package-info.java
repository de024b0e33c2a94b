/// The values that clients may see, as a function of their operations.
///
/// The [Recording] notes the operations of each request. When a log gets their transaction, the
/// [Model] adds them to the histories of their objects, with everything that they had seen. A view
/// must show the meaning of the updates that its clock covers. So the model needs no delivery, no
/// merge and no stability, and calls none of that code.
///
/// Start reading at [Model]. [Meanings] has the rules of the types, [Lives] those of times to live,
/// and [Removals] those for content that no client has removed.
package io.minidote.sim.model;
