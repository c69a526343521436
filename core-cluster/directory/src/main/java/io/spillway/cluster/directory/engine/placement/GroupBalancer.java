package io.spillway.cluster.directory.engine.placement;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.spillway.cluster.directory.engine.hosting.RootView;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.directory.topology.GroupMap.Group;
import io.spillway.cluster.directory.topology.GroupMap.Replica;
import io.spillway.cluster.directory.topology.GroupPlanner;
import io.spillway.cluster.directory.topology.GroupSurvey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs on the root's leader: surveys the replicas, stores the {@link GroupPlanner}'s next step, and has the groups take
 * it.
 */
public final class GroupBalancer {
    private static final Logger LOG = LoggerFactory.getLogger(GroupBalancer.class);
    /** Longer than Ratis waits for a new member. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(1);

    private final Groups groups;
    private final RootView root;
    private final Supplier<GroupPlanner.Conditions> conditions;
    private final Duration replaceAfter;
    private final Map<String, Long> missingSince = new HashMap<>();
    private final Set<Integer> changingGroups = ConcurrentHashMap.newKeySet();

    /** @param replaceAfter how long a member may be missing */
    public GroupBalancer(Groups groups, Supplier<GroupPlanner.Conditions> conditions,
            Duration replaceAfter) {
        this.groups = groups;
        this.root = groups.root();
        this.conditions = conditions;
        this.replaceAfter = replaceAfter;
    }

    public void run() {
        if (!root.leads()
                || groups.fitsRoot(groups.nodes().size())) {
            missingSince.clear();

            return;
        }
        GroupMap surveyed = groups.map();
        Set<Integer> busy = Set.copyOf(changingGroups);
        GroupSurvey survey = groups.survey();

        Set<String> lost = findLostReplicas(surveyed, survey);
        try {
            GroupMap planned = new GroupPlanner(surveyed, survey, conditions.get(), lost).planNextMap(
                    () -> !root.namespace().groups().listBucketsOfGroup(GroupMap.ROOT_GROUP, Optional.empty(), 1)
                            .isEmpty());
            // The members of a group with a change in flight may no longer be those of the survey.
            GroupMap next = new GroupMap(planned.nodes(), planned.groups().stream()
                    .map(group -> busy.contains(group.id()) ? surveyed.group(group.id()) : group).toList());
            groups.update(current -> current.equals(surveyed) ? next : current);
            root.map().groups().stream()
                    .filter(group -> group.changing() && survey.leader(group).isPresent() && !group.members().isEmpty()
                            && group.wanted().stream()
                                    .allMatch(replica -> group.members().contains(replica) || survey.isRunning(replica))
                            && !busy.contains(group.id()))
                    .forEach(this::startMembershipChange);
            Optional<GroupPlanner.Transfer> transfer = new GroupPlanner(root.map(), survey, conditions.get(), lost)
                    .transfer();
            if (transfer.isPresent()) {
                root.remoteGroup(transfer.get().group()).leaderCalls().transferLeadership(transfer.get().to());
            }
        } catch (IOException e) {
            LOG.info("Balancing the metadata groups was interrupted; retrying: {}", e.getMessage());
        }
    }

    /** A new replica is not missing while its node answers, since its copy can take hours. */
    private Set<String> findLostReplicas(GroupMap map, GroupSurvey survey) {
        long now = System.nanoTime();
        Set<String> missing = map.groups().stream().flatMap(group -> group.replicas().stream().filter(
                replica -> !survey.isRunning(replica) && (survey.absent().contains(replica.name())
                        || group.members().contains(replica) || !survey.nodes().contains(replica.node()))))
                .map(Replica::name).collect(Collectors.toSet());
        missingSince.keySet().retainAll(missing);
        return missing.stream()
                .filter(name -> survey.absent().contains(name)
                        || now - missingSince.computeIfAbsent(name, _ -> now) > replaceAfter.toNanos())
                .collect(Collectors.toSet());
    }

    private void startMembershipChange(Group group) {
        changingGroups.add(group.id());
        Thread.ofVirtual().name("directory-members").start(() -> {
            try {
                root.remoteGroup(group.id()).leaderCalls(CHANGE_TIMEOUT).changeMembers(group.members(), group.wanted());
            } catch (IOException e) {
                LOG.info("Metadata group {} has not changed its members yet; retrying: {}", group.id(), e.getMessage());
            } finally {
                changingGroups.remove(group.id());
            }
        });
    }
}
