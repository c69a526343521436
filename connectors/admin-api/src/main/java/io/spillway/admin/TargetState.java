package io.spillway.admin;

import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.micronaut.serde.annotation.Serdeable;

/** The state of a target. */
@Serdeable
public enum TargetState {
    IN_SERVICE("in service"),
    READ_ONLY("read only"),
    BEING_EMPTIED("being emptied"),
    /** It has not answered for less than the time after which that is an alarm. */
    UNRESPONSIVE("does not answer"),
    ALARM("alarm");

    private final String label;

    TargetState(String label) {
        this.label = label;
    }

    /** During an upgrade, a node of an earlier release sends a sentence: a label with details, or an alarm's text. */
    @JsonCreator
    public static TargetState of(String text) {
        return Stream.of(values()).filter(state -> text.startsWith(state.label)).findFirst().orElse(ALARM);
    }

    /** Whether the target answers requests. */
    public boolean works() {
        return this != UNRESPONSIVE && this != ALARM;
    }

    @JsonValue
    public String label() {
        return label;
    }

    @Override
    public String toString() {
        return label;
    }
}
