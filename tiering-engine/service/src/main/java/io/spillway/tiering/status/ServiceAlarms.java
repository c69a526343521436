package io.spillway.tiering.status;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.cluster.api.view.ClusterView.ClusterStatus;
import io.spillway.cluster.api.view.ClusterView.NodeReport;
import io.spillway.cluster.api.view.ClusterView.VolumeReport;
import io.spillway.cluster.directory.topology.GroupPlanner;

/** Raises alarms for unresponsive nodes, and for volumes that are unwritable or nearly full. */
public final class ServiceAlarms implements AutoCloseable {
    /** Below this fraction of free space, a volume fills within hours. */
    private static final double MIN_FREE_FRACTION = 0.03;

    private final PeriodicTask check;

    /** Starts checking in the background, so that the log has an alarm before anybody asks for the status. */
    public ServiceAlarms(ClusterView cluster, AlarmBook alarms) {
        check = PeriodicTask.diskBound("service-alarms", Duration.ofSeconds(15), () -> updateAlarms(cluster.status(),
                alarms))
                .start();
    }

    @Override
    public void close() {
        check.close();
    }

    public static synchronized void updateAlarms(ClusterStatus status, AlarmBook alarms) {
        Map<AlarmSubject, String> standing = alarms.activeAlarms().stream()
                .collect(Collectors.toMap(Alarm::about, Alarm::message, (one, _) -> one));
        BiConsumer<AlarmSubject, String> raiseIfChanged = (subject, message) -> {
            if (!message.equals(standing.get(subject))) {
                alarms.raise(subject, message);
            }
        };
        Set<NodeId> silent = status.nodes().stream().filter(NodeReport::isSilent).map(NodeReport::node)
                .collect(Collectors.toSet());
        for (NodeReport node : status.nodes()) {
            AlarmSubject subject = AlarmKind.NODE_DOWN.of(node.node());
            if (node.isSilent() && silent.size() >= Math.max(GroupPlanner.GROUP_SIZE, status.nodes().size() - 1)) {
                raiseIfChanged.accept(subject, "does not answer, and neither does any other node."
                        + " If this node was removed or decommissioned, shut it down; otherwise check the network");
            } else if (node.isSilent() && status.nodes().size() > GroupPlanner.GROUP_SIZE) {
                // Quorums are per group, and a group that loses one has its own alarm.
                raiseIfChanged.accept(subject, "does not answer; spillway cluster status shows how many more may fail."
                        + " Start it, or if it is lost: spillway node replace " + node.node());
            } else if (node.isSilent()) {
                int more = (status.nodes().size() - 1) / 2 - silent.size();
                raiseIfChanged.accept(subject, "does not answer. "
                        + (more == 0 && !status.lacksQuorum()
                                ? "If one more fails, nothing can be written or read until it is back"
                                : "Nothing can be written or read until it is back")
                        + ". Start it, or if it is lost: spillway "
                        + (more < 0 ? "cluster recover" : "node replace " + node.node()));
            } else if (standing.containsKey(subject)) {
                alarms.clear(subject);
            }
        }
        for (NodeReport node : status.nodes()) {
            AlarmSubject subject = AlarmKind.NODE_CONFIGURATION.of(node.node());
            String troubles = String.join(". ", node.troubles());
            if (troubles.isEmpty() && standing.containsKey(subject)) {
                alarms.clear(subject);
            } else if (!troubles.isEmpty()) {
                raiseIfChanged.accept(subject, troubles);
            }
        }
        standing.keySet().stream().filter(subject -> isGone(subject, status)).forEach(alarms::clear);
        for (VolumeReport volume : status.volumes()) {
            AlarmSubject subject = AlarmKind.VOLUME.of(volume.volume());
            boolean full = volume.capacityBytes() > 0
                    && volume.freeBytes() < MIN_FREE_FRACTION * volume.capacityBytes();
            boolean bad = (full || volume.score() == 0) && !silent.contains(volume.node())
                    && !volume.isSetAside();
            if (bad) {
                raiseIfChanged.accept(subject, full
                        ? "is nearly full: " + new DataSize(volume.freeBytes())
                                + " are left for objects. Free some space on its disk, add a volume, or let a policy"
                                + " move more. Expired objects use space too: spillway object expired list."
                                + " So do histories: spillway bucket protection shows their size; shorten keep.local"
                                + " in the policy, or run: spillway bucket history purge"
                        : "takes no objects: " + volume.state());
            } else if (standing.containsKey(subject)) {
                alarms.clear(subject);
            }
        }
    }

    /** Whether an alarm is about a node or volume that was taken out. */
    private static boolean isGone(AlarmSubject subject, ClusterStatus status) {
        return switch (subject.kind()) {
            case NODE_DOWN, NODE_CONFIGURATION ->
                status.nodes().stream().noneMatch(node -> subject.equals(subject.kind().of(node.node())));
            case VOLUME ->
                status.volumes().stream().noneMatch(volume -> subject.equals(AlarmKind.VOLUME.of(volume.volume())));
            default -> false;
        };
    }
}
