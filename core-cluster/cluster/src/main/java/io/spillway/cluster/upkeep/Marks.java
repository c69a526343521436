package io.spillway.cluster.upkeep;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.conscience.Mark;
import io.spillway.cluster.conscience.NodeFacts;
import io.spillway.cluster.directory.SharedState;
import io.spillway.cluster.directory.topology.GroupPlanner;

/** Stores operators' lock, drain and loss marks in the directory, where every node sees them. */
public final class Marks {
    private static final RowCodec<Mark> ROWS = RowLayout.SERVICE_MARK.of((_, text) -> Mark.parse(text), Mark::text);

    private Marks() {}

    /** Returns all marks by node or volume ID. */
    public static Map<String, Mark> load(SharedState directory) {
        return ROWS.in(directory.stateStore()).all();
    }

    /** Sets or clears the mark of a node or volume. */
    public static void set(SharedState directory, String id, Optional<Mark> mark) throws ObjectStoreException {
        if (mark.isPresent()) {
            ROWS.in(directory.stateStore()).put(id, mark.get());
        } else {
            ROWS.in(directory.stateStore()).delete(id);
        }
    }

    /** Returns the constraints on placing the replicas and leaders of metadata groups. */
    public static GroupPlanner.Conditions placementConditions(Conscience conscience) {
        List<Conscience.NodeScore> nodes = conscience.nodeScores();
        Function<Mark, Set<String>> marked = mark -> nodes.stream().map(node -> node.node().toString())
                .filter(node -> conscience.findMark(node).filter(mark::equals).isPresent()).collect(Collectors.toSet());
        Set<String> avoided = new HashSet<>(marked.apply(new Mark.Locked(0)));
        // A node whose location is not known yet would seem far from all others.
        nodes.stream().filter(node -> node.facts().equals(NodeFacts.UNKNOWN))
                .forEach(node -> avoided.add(node.node().toString()));
        return new GroupPlanner.Conditions(marked.apply(new Mark.Draining(true)), avoided,
                nodes.stream()
                        .collect(Collectors.toMap(node -> node.node().toString(), node -> node.facts().location())));
    }
}
