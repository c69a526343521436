package io.spillway.admin;

import java.util.Locale;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.micronaut.serde.annotation.Serdeable;

/** The state of a job or a scan. Each answer names the states that it uses. That work is done is not yet a verdict. */
@Serdeable
public enum WorkState {
    @JsonProperty("none")
    NONE,
    @JsonProperty("planning")
    PLANNING,
    @JsonProperty("counting")
    COUNTING,
    @JsonProperty("ready")
    READY,
    @JsonProperty("waiting")
    WAITING,
    @JsonProperty("running")
    RUNNING,
    @JsonProperty("paused")
    PAUSED,
    @JsonProperty("cancelling")
    CANCELLING,
    @JsonProperty("done")
    DONE,
    @JsonProperty("failed")
    FAILED,
    @JsonProperty("cancelled")
    CANCELLED,
    @JsonProperty("idle")
    IDLE,
    @JsonProperty("discarded")
    DISCARDED;

    /** Returns the state with the name of a feature's own state. */
    public static WorkState of(Enum<?> state) {
        return valueOf(state.name());
    }

    /** Whether the work will not continue. */
    public boolean isOver() {
        return this == DONE || this == FAILED || this == CANCELLED || this == DISCARDED;
    }

    /** Returns the name that users and the REST API see. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    @Override
    public String toString() {
        return label();
    }
}
