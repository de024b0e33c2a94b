package io.minidote.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;

/// The state behind Boot's probes: that of the program, unless the node's is worse.
///
/// It asks the node at each probe and publishes no events. An event of the node's recovery would
/// overwrite a refusal by the program, as during its start or shutdown.
final class NodeAvailability extends ApplicationAvailabilityBean {

    private final NodeHealth health;

    NodeAvailability(NodeHealth health) {
        this.health = health;
    }

    @Override
    public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(
            Class<S> type) {
        if (type == LivenessState.class && health.hasStopped()) {
            return new AvailabilityChangeEvent<>(this, type.cast(LivenessState.BROKEN));
        }
        if (type == ReadinessState.class && !health.verdict().reasons().isEmpty()) {
            return new AvailabilityChangeEvent<>(this, type.cast(ReadinessState.REFUSING_TRAFFIC));
        }
        return super.getLastChangeEvent(type);
    }
}
