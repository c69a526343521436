package io.spillway.cloud.api.probe;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;

/**
 * One thing that a probe tried.
 *
 * @param took how long the target took; zero for what was skipped
 */
public record ProbeStep(Action action, Outcome outcome, Duration took) {
    /** Lists the probe's actions in execution order. */
    public enum Action {
        INSPECT("inspect its settings"),
        CAPABILITIES("query its capabilities"),
        PUT("put an object"),
        STAT("read the object's metadata"),
        READ("read a range of the object"),
        LIST("list the object"),
        UPLOADS("list unfinished uploads"),
        CONDITION("put only if absent"),
        DELETE("remove exactly the object"),
        // Only a full probe runs the following steps.
        LABEL("put objects with an odd name, metadata and no bytes"),
        EDGES("read whole objects and their edges"),
        MISSING("request a missing object"),
        PAGES("list in pages"),
        REPLACE("put only if unchanged"),
        INTERRUPT("begin an upload in parts and list it"),
        RESUME("resume the upload"),
        READ_BACK("read the large object back"),
        CANCEL("cancel an upload"),
        RESTORE("restore from an archive class"),
        LOCK("lock an object"),
        DELETE_MANY("remove many objects at once"),
        // The bandwidth measurement runs only on request.
        LINE("measure the line");

        /** Returns the steps of a probe of this depth. */
        public static List<Action> of(TargetProbe.Depth depth) {
            return List.copyOf(EnumSet.range(INSPECT, depth == TargetProbe.Depth.FULL ? DELETE_MANY : DELETE));
        }

        private final String words;

        Action(String words) {
            this.words = words;
        }

        /** Returns the action as a verb phrase, such as "put an object". */
        public String words() {
            return words;
        }
    }

    public sealed interface Outcome {}

    /** The step succeeded, with a summary for the report. */
    public record Done(String shown) implements Outcome {}

    /**
     * It did not work.
     *
     * @param problem what the target answered, or what was wrong with its answer
     * @param remedy what the operator can do
     */
    public record Failed(String problem, String remedy) implements Outcome {}

    /** The step was not attempted. */
    public record Skipped(String reason) implements Outcome {}
}
