package io.spillway.cluster.directory.engine.replica;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.engine.apply.GroupApplier;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.protocol.DirectoryProtocol;
import io.spillway.cluster.directory.engine.protocol.OtherMembers;
import io.spillway.cluster.directory.group.WorkIndex;
import io.spillway.cluster.link.NodeAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces damaged files with intact ones from other members. Until then this member avoids leadership, because it has
 * skipped entries. A single node can only refuse requests. A file that all members lack is abandoned and left for
 * salvage. A file with the same bad row on all members continues without the commands that hit that row.
 */
public final class FileRepairs implements GroupApplier.DamageHandler {
    private static final Logger LOG = LoggerFactory.getLogger(FileRepairs.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration READ_REPAIR_BACKOFF = Duration.ofMinutes(1);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);
    private static final int MAX_ATTEMPTS = 3;
    private static final long MIN_HANDOVER_INTERVAL_NANOS = Duration.ofHours(1).toNanos();

    private final DirectoryGroup group;
    /** The containers under repair, one entry per damaged file. */
    private final Set<ContainerRef> underRepair = ConcurrentHashMap.newKeySet();
    private final Set<ContainerRef> foundByReads = ConcurrentHashMap.newKeySet();
    /**
     * Files whose bad row has cost a leader change. The next leader may have the same row, so it costs no second one.
     */
    private final Set<ContainerRef> badRows = ConcurrentHashMap.newKeySet();
    private long lastHandOverAt = System.nanoTime() - 2 * MIN_HANDOVER_INTERVAL_NANOS;

    FileRepairs(DirectoryGroup group) {
        this.group = group;
    }

    @Override
    public boolean requestRepair(ContainerRef container) {
        if (group.others().isEmpty()) {
            return false;
        }
        if (underRepair.add(container)) {
            Thread.ofPlatform().name("directory-repair").daemon().start(() -> repair(container));
        }
        return true;
    }

    /**
     * Starts a repair after a read found damage, since no write may ever trigger one. All members may lack the file, so
     * attempts are limited and leadership is rarely transferred.
     */
    void onDamagedRead(ContainerRef ref) {
        if (group.others().isEmpty() || underRepair.contains(ref) || !foundByReads.add(ref)) {
            return;
        }
        Thread.ofVirtual().name("directory-repair").start(() -> {
            try {
                FileAvailability copies = checkAvailability(ref);
                if (copies == FileAvailability.ABANDONED && !group.files().containers().isAbandoned(ref)) {
                    propose(new FileCommand.AbandonFile(ref));
                } else if (group.leads() && copies == FileAvailability.SOME && mayHandOver()
                        && (!group.files().containers().isIntact(ref) || badRows.add(ref))) {
                    group.handOver();
                }
                for (int i = 0; i < MAX_ATTEMPTS && !group.isClosed() && Waits.sleep(RETRY_DELAY); i++) {
                    if (!group.leads() && replaceFromPeer(ref)) {
                        return;
                    }
                }
                boolean _ = Waits.sleep(READ_REPAIR_BACKOFF);
            } finally {
                foundByReads.remove(ref);
            }
        });
    }

    private synchronized boolean mayHandOver() {
        boolean may = System.nanoTime() - lastHandOverAt > MIN_HANDOVER_INTERVAL_NANOS;
        lastHandOverAt = may ? System.nanoTime() : lastHandOverAt;
        return may;
    }

    private void repair(ContainerRef ref) {
        while (!group.isStarted() || !closeGap(ref)) {
            if (group.isClosed() || !Waits.sleep(RETRY_DELAY)) {
                return;
            }
        }
        underRepair.remove(ref);
        if (!group.isClosed() && group.applier().findLogGap(ref).isPresent()) {
            boolean _ = requestRepair(ref);
        }
    }

    private boolean closeGap(ContainerRef ref) {
        Optional<GroupApplier.Gap> gap = group.applier().findLogGap(ref);
        FileAvailability copies = checkAvailability(ref);
        if (gap.isEmpty() || !gap.equals(group.applier().findLogGap(ref))) {
            return true;
        }
        if (copies == FileAvailability.ABANDONED || copies == FileAvailability.NONE) {
            propose(new FileCommand.AbandonFile(ref));
        } else if (copies == FileAvailability.SAME_GAP && group.leads()) {
            propose(new FileCommand.ResumeFile(ref, gap.get().from()));
        } else if (copies == FileAvailability.SOME && group.leads()) {
            group.handOver();
        } else if (copies == FileAvailability.SOME) {
            return replaceFromPeer(ref);
        }
        return !gap.equals(group.applier().findLogGap(ref));
    }

    private void propose(ContainerCommand command) {
        Outcome _ = group.proposals().propose(group.newOperation(), Origin.APPLIANCE, command, REQUEST_TIMEOUT);
    }

    private boolean replaceFromPeer(ContainerRef ref) {
        try {
            new FileReplacement(group, ref).run();
            LOG.info("the metadata file of bucket {} was repaired from another node", ref);
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.warn("the damaged file of bucket {} cannot be replaced now; retrying: {}", ref,
                    e.getMessage());
            return false;
        }
    }

    /** The state of a file across the members. The ordinals are sent between nodes. */
    private enum FileAvailability {
        /** No member can open the file. */
        NONE,
        /** Another member has an intact file. */
        SOME,
        /** Some member can open the damaged file, so only an operator may abandon it. */
        DAMAGED,
        /** The same log entry hit a bad row on every member. */
        SAME_GAP,
        /** The file was abandoned. A member that joined later learns this from the others. */
        ABANDONED,
        UNKNOWN
    }

    /** This member's answer to a survey. */
    public static byte[] encodeLocalState(DirectoryGroup group, ContainerRef ref) {
        ContainerFiles files = group.files().containers();
        Optional<Long> gap = group.applier().findLogGap(ref).filter(GroupApplier.Gap::resumable)
                .map(GroupApplier.Gap::from);
        FileAvailability own;
        if (files.isIntact(ref)) {
            own = FileAvailability.SOME;
        } else if (files.canOpen(ref)) {
            own = gap.isPresent() ? FileAvailability.SAME_GAP : FileAvailability.DAMAGED;
        } else {
            own = files.isAbandoned(ref) ? FileAvailability.ABANDONED : FileAvailability.NONE;
        }
        return ByteBuffer.allocate(1 + Long.BYTES).put((byte) List.of(FileAvailability.values()).indexOf(own))
                .putLong(own == FileAvailability.SAME_GAP ? gap.orElseThrow() : 0).array();
    }

    boolean isLostEverywhere(ContainerRef ref, boolean force) {
        ContainerFiles files = group.files().containers();
        if (files.isAbandoned(ref) || group.files().index().fileState(ref) != WorkIndex.FileState.MADE
                || files.isIntact(ref)) {
            return files.isAbandoned(ref);
        }
        return switch (group.others().isEmpty()
                ? FileAvailability.values()[encodeLocalState(group, ref)[0]]
                : checkAvailability(ref)) {
            case NONE, ABANDONED -> true;
            case DAMAGED, SAME_GAP -> force;
            case SOME, UNKNOWN -> false;
        };
    }

    private FileAvailability checkAvailability(ContainerRef ref) {
        if (!group.isStarted()) {
            return FileAvailability.UNKNOWN;
        }
        OtherMembers others = group.others().orElseThrow();
        List<NodeAddress> members = group.members().stream().map(GroupMember::addressOf).toList();
        byte[] own = encodeLocalState(group, ref);
        long applied = Math.max(group.appliedIndex(), group.applier().applied().index());
        FileAvailability found = members.isEmpty() || FileAvailability.values()[own[0]] == FileAvailability.SOME
                ? FileAvailability.UNKNOWN
                : FileAvailability.values()[own[0]];
        for (NodeAddress member : members) {
            if (member.equals(others.self().address())) {
                continue;
            }
            try {
                byte[] answer = others.client(member).call("GET",
                        others.withGroupParameter(
                                DirectoryProtocol.INTACT_PATH + "?file=" + ref + "&applied=" + applied),
                        new byte[0],
                        REQUEST_TIMEOUT);
                FileAvailability theirs = FileAvailability.values()[answer[0]];
                if (theirs == FileAvailability.SOME || theirs == FileAvailability.ABANDONED) {
                    return theirs;
                }
                found = found == FileAvailability.UNKNOWN || Arrays.equals(own, answer)
                        ? found
                        : FileAvailability.DAMAGED;
            } catch (IOException _) {
                found = FileAvailability.UNKNOWN;
            }
        }
        return found;
    }
}
