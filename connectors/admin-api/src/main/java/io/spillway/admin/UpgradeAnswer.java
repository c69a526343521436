package io.spillway.admin;

import java.util.List;
import java.util.stream.Collectors;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * How far an upgrade is.
 *
 * @param level the format level that the appliance writes
 * @param newest the highest level that the answering node's release supports
 * @param format1Files the folder in which the answering node keeps its metadata of format 1 until the upgrade is
 *     finished; null if there is none
 */
@Serdeable
public record UpgradeAnswer(int level, int newest, State state, List<NodeLevel> nodes, @Nullable String format1Files,
        @Nullable AssessmentAnswer assessment) {
    public UpgradeAnswer {
        nodes = List.copyOf(nodes);
    }

    public enum State {
        /** Some nodes run an older release, or do not answer. */
        WAITING,
        /** All nodes support the newest level; the upgrade can be finished. */
        READY,
        FINISHED
    }

    /**
     * One node.
     *
     * @param address empty for a single node
     * @param supports the highest level of its release; null if it does not answer
     */
    @Serdeable
    public record NodeLevel(String node, String address, @Nullable Integer supports) {}

    /** The state, and the operator's next step, in a sentence or two. */
    public String advice() {
        if (state == State.READY && format1Files != null) {
            return "This node was migrated from format 1. Its old metadata stays in " + format1Files
                    + " until you run: spillway cluster upgrade finish";
        }
        return switch (state) {
            case FINISHED -> "There is no upgrade to finish.";
            case READY ->
                "All nodes support level " + newest + ". You can still go back to a release of format " + level
                        + ", but to no older one. Features of the new level wait until you run: spillway cluster upgrade finish";
            case WAITING -> nodes.stream().filter(node -> node.supports() == null || node.supports() < newest)
                    .map(node -> node.supports() == null
                            ? "Node " + node.address() + " does not answer: start it, or remove it from the cluster."
                            : "Node " + node.address() + " runs an older release: upgrade it.")
                    .collect(Collectors.joining(" "));
        };
    }
}
