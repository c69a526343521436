package io.spillway.cluster.directory.engine;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.container.ContainerWork;
import io.spillway.cluster.directory.group.WorkIndex;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.RefusedCall;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts good files of other members in the place of damaged ones. Until that is done, this member does not lead: it has not
 * applied what the others have. A member that is alone can only refuse. A file that all members lack is abandoned, and left to a salvage.
 */
final class FileRepairs implements GroupApplier.Damages {
    private static final Logger LOG = LoggerFactory.getLogger(FileRepairs.class);
    private static final Duration BETWEEN = Duration.ofSeconds(1);
    private static final Duration COPYING = Duration.ofMinutes(1);
    private static final Duration ASKING = Duration.ofSeconds(2);
    private static final int TRIES = 3;
    private static final long SELDOM = Duration.ofHours(1).toNanos();

    private final DirectoryGroup group;
    /** As many as there are damaged files. */
    private final Set<ContainerRef> under = ConcurrentHashMap.newKeySet();
    private final Set<ContainerRef> met = ConcurrentHashMap.newKeySet();
    private long handedOver = System.nanoTime() - 2 * SELDOM;

    FileRepairs(DirectoryGroup group) {
        this.group = group;
    }

    @Override
    public boolean isElsewhere(ContainerRef container) {
        if (group.others().isEmpty()) {
            return false;
        }
        if (under.add(container)) {
            Thread.ofPlatform().name("directory-repair").daemon().start(() -> repair(container));
        }
        return true;
    }

    /**
     * A reader has met a damaged file, which nobody may ever write to. All members may lack it. So this gives up after some tries, and
     * seldom has another one lead for it.
     */
    void metByReader(ContainerRef ref) {
        if (group.others().isEmpty() || under.contains(ref) || !met.add(ref)) {
            return;
        }
        Thread.ofVirtual().name("directory-repair").start(() -> {
            try {
                if (group.leads() && survey(ref) == Copies.SOME && mayHandOver()) {
                    group.handOver();
                }
                for (int i = 0; i < TRIES && !group.isClosed() && DirectoryGroup.pause(BETWEEN); i++) {
                    if (!group.leads() && replace(ref)) {
                        return;
                    }
                }
                boolean _ = DirectoryGroup.pause(COPYING);
            } finally {
                met.remove(ref);
            }
        });
    }

    private synchronized boolean mayHandOver() {
        boolean may = System.nanoTime() - handedOver > SELDOM;
        handedOver = may ? System.nanoTime() : handedOver;
        return may;
    }

    private void repair(ContainerRef ref) {
        do {
            Copies copies = survey(ref);
            if (copies == Copies.NONE) {
                Outcome _ = group.propose(group.newOperation(), Origin.APPLIANCE, new ContainerCommand.AbandonFile(ref), ASKING);
            } else if (copies == Copies.SOME && group.leads()) {
                group.handOver();
                continue;
            }
            if (group.files().containers().isAbandoned(ref) || copies == Copies.SOME && replace(ref)) {
                under.remove(ref);
                return;
            }
        } while (!group.isClosed() && DirectoryGroup.pause(BETWEEN));
    }

    private boolean replace(ContainerRef ref) {
        try {
            new FileReplacement(group, ref).run();
            LOG.info("bucket {} has a good file again, from another node", ref);
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.warn("the damaged file of bucket {} cannot be replaced now, and is tried again: {}", ref,
                    e.getMessage());
            return false;
        }
    }

    /** Whether other members have a file intact. */
    private enum Copies {
        SOME, NONE, UNKNOWN
    }

    boolean isLostEverywhere(ContainerRef ref) {
        ContainerFiles files = group.files().containers();
        return files.isAbandoned(ref) || group.files().index().known(ref) == WorkIndex.Known.MADE && !files.isIntact(ref)
                && (group.others().isEmpty() || survey(ref) == Copies.NONE);
    }

    private Copies survey(ContainerRef ref) {
        if (!group.isStarted()) {
            return Copies.UNKNOWN;
        }
        OtherMembers others = group.others().orElseThrow();
        List<NodeAddress> members = group.members().stream().map(GroupMember::addressOf).toList();
        Copies found = members.isEmpty() ? Copies.UNKNOWN : Copies.NONE;
        for (NodeAddress member : members) {
            try {
                if (!member.equals(others.self().address()) && others.client(member).call("GET",
                        others.path(DirectoryService.INTACT + "?file=" + ref + "&applied=" + group.appliedIndex()), new byte[0], ASKING)[0] != 0) {
                    return Copies.SOME;
                }
            } catch (IOException e) {
                // A member of format 23 refuses the question, and may well have the file.
                if (e instanceof RefusedCall && !group.level().isAtLeast(FormatLevel.V24)) {
                    return Copies.SOME;
                }
                found = Copies.UNKNOWN;
            }
        }
        return found;
    }

    /** An abandoned bucket has no background work, and can only be dropped. */
    static List<byte[]> applyAbandoned(ContainerRef ref, List<Operation> operations, Map<ContainerRef, ContainerWork> works) {
        List<byte[]> outcomes = new ArrayList<>();
        for (Operation operation : operations) {
            boolean drops = operation.command() instanceof ContainerCommand.DropFile;
            boolean applies = drops || operation.command() instanceof ContainerCommand.AbandonFile;
            if (applies) {
                works.put(ref, new ContainerWork(0, 0, OptionalLong.empty(), 0, 0, false, false, false, true, drops));
            }
            outcomes.add(CommandCodec.encode(applies ? new Outcome.Done() : new Outcome.Refused(new Refusal.Damaged(ContainerFiles.ABANDONED))));
        }
        return outcomes;
    }
}
