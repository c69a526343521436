package io.spillway.tiering.targets;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.port.MemberDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps leadership on a node that has mounted all folder targets, because tiering runs on the leader. Each node
 * records its number of missing mounts in the directory; the leader steps down for a node that misses fewer.
 * An alarm stands while any node misses one.
 */
public final class MountMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MountMonitor.class);
    private static final AlarmSubject ALARM = AlarmKind.FOLDER_TARGETS.of();
    private static final RowCodec<Long> MISSING_MOUNTS_ROWS = RowLayout.MISSING_MOUNTS.ofNumber();
    private static final RowCodec<Boolean> ACCESS_DENIED_ROWS = RowLayout.DENIED_MOUNTS.of((_,
            text) -> Boolean.valueOf(text),
            Object::toString);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    /** The leader waits this many checks, so that other nodes can report a share that is missing everywhere. */
    private static final int CHECKS_BEFORE_HANDOVER = 3;
    /**
     * The checks to skip after a handover double up to this number. A handover to a busy node can time out, but other
     * nodes may also have a reason to hand leadership back.
     */
    private static final int MAX_COOLDOWN_CHECKS = 60;

    private final TargetRecords records;
    private final TargetProviders providers;
    private final MemberDirectory directory;
    private final Conscience conscience;
    private final NodeId self;
    private final AlarmBook alarms;
    private final PeriodicTask monitor = PeriodicTask.of("mount-monitor", CHECK_INTERVAL, this::check);
    private int consecutiveFailures;
    private int cooldown;
    private int nextCooldown = CHECKS_BEFORE_HANDOVER;

    public MountMonitor(TargetRecords records, TargetProviders providers, MemberDirectory directory,
            Conscience conscience, NodeId self, AlarmBook alarms) {
        this.alarms = alarms;
        this.records = records;
        this.providers = providers;
        this.directory = directory;
        this.conscience = conscience;
        this.self = self;
    }

    public void start() {
        monitor.start();
    }

    private void check() throws InterruptedException {
        try {
            if (conscience.nodeCount() > 1) {
                checkMounts();
            } else {
                alarms.clear(ALARM);
            }
        } catch (ObjectStoreException | RuntimeException e) {
            LOG.debug("Checking the mounts of folder targets failed and will be retried", e);
        }
    }

    private void checkMounts() throws InterruptedException, ObjectStoreException {
        List<TargetRecord> folders = records.list().stream().filter(TargetProviders::isFolder)
                .filter(target -> !TargetRequest.isIdle(target)).toList();
        List<TargetProvider.Mount> mounts = folders.stream()
                .map(folder -> providers.of(folder).mount(folder.settings())).toList();
        long lacks = mounts.stream().filter(mount -> mount != TargetProvider.Mount.USABLE).count();
        if (Thread.interrupted()) {
            throw new InterruptedException("the node is stopping");
        }
        if (lacks != missingMountsOf(self)) {
            MISSING_MOUNTS_ROWS.in(directory.stateStore()).put(self.toString(), lacks);
        }
        boolean denied = mounts.contains(TargetProvider.Mount.ACCESS_DENIED);
        if (denied != isDenied(self)) {
            ACCESS_DENIED_ROWS.in(directory.stateStore()).put(self.toString(), denied);
        }
        updateAlarm(folders);
        consecutiveFailures = lacks > 0 ? consecutiveFailures + 1 : 0;
        cooldown = Math.max(0, cooldown - 1);
        nextCooldown = lacks > 0 ? nextCooldown : CHECKS_BEFORE_HANDOVER;
        List<NodeId> better = consecutiveFailures < CHECKS_BEFORE_HANDOVER
                ? List.of()
                : directory.members().stream().map(member -> GroupMember.nodeOf(member.name()))
                        .filter(node -> conscience.isReachable(node) && conscience.findMark(node).isEmpty()
                                && missingMountsOf(node) < lacks)
                        .toList();
        directory.groups().mayLead(better.isEmpty());
        if (!better.isEmpty() && cooldown == 0 && directory.isLeader()) {
            LOG.warn(
                    "the folder of a target is not mounted on this node{}, so it gives up leadership. Mount"
                            + " it here too",
                    denied ? " with permission for its user" : "");
            cooldown = nextCooldown;
            nextCooldown = Math.min(2 * nextCooldown, MAX_COOLDOWN_CHECKS);
            directory.handOver(better::contains);
        }
    }

    private List<String> addresses(Predicate<NodeId> wanted) {
        return directory.members().stream()
                .filter(member -> wanted.and(conscience::isReachable).test(GroupMember.nodeOf(member.name())))
                .map(member -> GroupMember.addressOf(member).toString()).sorted().toList();
    }

    private boolean isDenied(NodeId node) {
        return ACCESS_DENIED_ROWS.in(directory.stateStore()).find(node.toString()).orElse(false);
    }

    private void updateAlarm(List<TargetRecord> folders) {
        List<String> nodes = addresses(node -> missingMountsOf(node) > 0);
        List<String> denied = addresses(this::isDenied);
        String names = folders.stream().map(TargetRecord::name).collect(Collectors.joining(" or "));
        if (nodes.isEmpty() || folders.isEmpty()) {
            alarms.clear(ALARM);
        } else if (!denied.isEmpty()) {
            alarms.raise(ALARM,
                    ("permission to read the folder of target %s is denied on %s. Run all nodes under the UID that"
                            + " owns the folder:"
                            + " compare \"id spillway\" with \"ls -ln\"").formatted(names, String.join(", ", denied)));
        } else {
            alarms.raise(ALARM,
                    ("the folder of target %s is not mounted on %d of %d nodes (%s), which cannot read or move its"
                            + " objects. Mount it there")
                            .formatted(
                                    names,
                                    nodes.size(), conscience.nodeCount(), String.join(", ", nodes)));
        }
    }

    private long missingMountsOf(NodeId node) {
        return MISSING_MOUNTS_ROWS.in(directory.stateStore()).find(node.toString()).orElse(0L);
    }

    @Override
    public void close() {
        monitor.close();
    }
}
