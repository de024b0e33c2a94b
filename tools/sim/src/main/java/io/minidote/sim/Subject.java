package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Frame;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.Seal;
import io.minidote.membership.Membership;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Settings;
import io.minidote.replica.Status;
import io.minidote.replica.StepLimit;
import io.minidote.server.Replica;
import io.minidote.server.life.Permits;
import io.minidote.state.SavedState;
import io.minidote.state.StablePoint;
import io.minidote.storage.Disk;
import io.minidote.strong.GroupEntry;
import java.util.List;

/// The simulated replica: a [Replica], or one with a deliberate error around it, which the checkers
/// must detect.
public interface Subject {

    void replay(Frame frame);

    StablePoint stablePoint();

    void restore(StablePoint point);

    List<Action> step(List<Input> inputs);

    /// The work that it may do after the latest step.
    Permits permits();

    /// Its status after the latest step.
    Status status();

    /// A subject that changes the list of inputs ignores the limit.
    default List<Action> step(List<Input> inputs, StepLimit limit) {
        return step(inputs);
    }

    /// The room in the log that is reserved for transactions which wait for others.
    default long waitingBytes() {
        return 0;
    }

    /// Whether a needed state waits for room on the disk.
    default boolean lacksDiskForState() {
        return false;
    }

    /// Makes simulated replicas and the objects below them.
    interface Maker {
        Subject make(ReplicaId self, Settings settings, SavedState saved);

        /// The identity of a node on a fresh disk.
        default ReplicaId identity(String name, long random) {
            return new ReplicaId(name, random);
        }

        /// Whether the seal of a received message is correct.
        default boolean isWhole(Bytes sealed) {
            return Seal.fits(sealed);
        }

        /// The fence of strong keys.
        default long fence(long last, Bytes entry) {
            return GroupEntry.fence(last, entry);
        }

        /// A request as the line of a [BusyWriter] sees it.
        default Input.Request queued(Input.Request request) {
            return request;
        }

        /// The disk as the node sees it.
        default Disk disk(Disk disk) {
            return disk;
        }
    }

    /// The real replica.
    static Subject real(ReplicaId self, Settings settings, SavedState saved) {
        var replica = new Replica(self, settings, saved);
        return new Subject() {
            // A broken index or sum stays broken, so few audits find as much as many. A removal
            // is soon over, so each of its reports is audited.
            private static final int AUDIT_EVERY = 200;

            private int steps;
            private Membership members = Membership.NONE;

            @Override
            public void replay(Frame frame) {
                replica.replay(frame);
            }

            @Override
            public StablePoint stablePoint() {
                return replica.stablePoint();
            }

            @Override
            public void restore(StablePoint point) {
                replica.restore(point, () -> {});
            }

            @Override
            public List<Action> step(List<Input> inputs) {
                return step(inputs, StepLimit.NONE);
            }

            @Override
            public List<Action> step(List<Input> inputs, StepLimit limit) {
                var actions = replica.step(inputs, limit);
                var before = members;
                for (var action : actions) {
                    if (action instanceof Action.Publish(var view)) {
                        members = view.membership();
                    }
                }
                if (++steps % AUDIT_EVERY == 0 || !members.leaving().equals(before.leaving())) {
                    replica.audit();
                }
                return actions;
            }

            @Override
            public Permits permits() {
                return replica.permits();
            }

            @Override
            public Status status() {
                return replica.status();
            }

            @Override
            public long waitingBytes() {
                return replica.waitingBytes();
            }

            @Override
            public boolean lacksDiskForState() {
                return replica.lacksDiskForState();
            }
        };
    }
}
