package io.spillway.tier.timeline;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.ForwardingCloudStore;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.owner.Owner;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.tier.backup.BackupKeys;
import io.spillway.tier.backup.BackupName;
import io.spillway.tier.backup.StoredBackups;
import io.spillway.tier.targets.OwnershipCheck;
import io.spillway.tier.timeline.TimelineFolder.BranchEnd;
import io.spillway.tier.timeline.TimelineFolder.Contents;
import io.spillway.tier.timeline.TimelineFolder.Dispute;
import io.spillway.tier.timeline.TimelineFolder.Head;

/**
 * The lines of backups that copies of one appliance have left in a target. A takeover by a copy that does not know the
 * newest backups ends their branch, and its own backups get higher terms. So a range of terms identifies a branch.
 */
public final class BackupBranches {
    /** The branch of the copy that may write to the target now. */
    public static final String CURRENT = "current";

    private final TimelineFolder folder;
    private final String prefix;

    /**
     * The backups with a term above {@code afterTerm} and up to {@code lastTerm} that were made up to {@code until}.
     *
     * @param ended when a takeover abandoned it
     */
    public record Branch(String name, long afterTerm, long lastTerm, Instant until, Optional<Instant> ended) {
        boolean contains(BackupName backup) {
            return backup.term() > afterTerm && backup.term() <= lastTerm && !backup.createdAt().isAfter(until);
        }

        public boolean isCurrent() {
            return name.equals(CURRENT);
        }

        /** Describes for operators which appliance made these backups. */
        public String origin() {
            return ended.map(time -> "abandoned by a takeover at " + time.truncatedTo(ChronoUnit.SECONDS))
                    .orElse(isCurrent() ? "the copy that owns the target" : "a fenced copy, as far as it remembers");
        }
    }

    /** A branch that has backups. */
    public record Summary(Branch branch, Instant newest, long buckets, long bytes) {}

    /** @param store the target's unwrapped store, because a {@link FencedCloudStore} shows only the current branch */
    public BackupBranches(CloudStore store, ClusterId cluster) {
        this.folder = new TimelineFolder(store, cluster);
        this.prefix = BackupKeys.clusterPrefix(cluster);
    }

    /** Returns all branches, the current one last, without listing their backups. */
    public List<Branch> all() throws CloudException {
        Contents contents = folder.list();
        List<Branch> branches = new ArrayList<>();
        long after = OwnershipCheck.NO_TERM;
        for (BranchEnd end : contents.entriesOfType(BranchEnd.class)
                .sorted(Comparator.comparingLong(BranchEnd::lastTerm))
                .toList()) {
            branches.add(new Branch("epoch-" + end.epoch(), after, end.lastTerm(), Instant.MAX,
                    Optional.of(end.time())));
            after = end.lastTerm();
        }
        long epoch = contents.entriesOfType(Head.class).mapToLong(Head::epoch).max().orElse(0);
        for (Dispute dispute : contents.entriesOfType(Dispute.class).filter(any -> any.epoch() == epoch).toList()) {
            branches.add(new Branch("fenced-" + dispute.sequence(), after, Long.MAX_VALUE, dispute.time(),
                    Optional.empty()));
        }
        branches.add(new Branch(CURRENT, after, Long.MAX_VALUE, Instant.MAX, Optional.empty()));
        return branches;
    }

    /** Returns the branches that have backups. */
    public List<Summary> summarise() throws CloudException {
        List<StoredBackups.Entry> backups = backups();
        List<Summary> summaries = new ArrayList<>();
        for (Branch branch : all()) {
            List<StoredBackups.Entry> own = backups.stream().filter(backup -> branch.contains(backup.name())).toList();
            own.stream().map(backup -> backup.name().createdAt()).max(Comparator.naturalOrder())
                    .ifPresent(newest -> summaries.add(new Summary(branch, newest,
                            own.stream().flatMap(backup -> BackupKeys.container(backup.ref().key()).stream())
                                    .distinct().count(),
                            own.stream().mapToLong(StoredBackups.Entry::length).sum())));
        }
        return summaries;
    }

    /** Returns this target's backups of the copy whose branch was chosen in another target. */
    public Branch findMatchingBranch(Summary chosen) throws CloudException {
        List<Branch> all = all();
        if (chosen.branch().isCurrent()) {
            return all.getLast();
        }
        return all.stream().filter(branch -> branch.ended().filter(chosen.newest()::isBefore).isPresent()).findFirst()
                .or(() -> all.stream().filter(branch -> chosen.branch().ended().isEmpty() && branch.ended().isEmpty()
                        && !branch.isCurrent()).findFirst())
                .orElseGet(() -> new Branch(chosen.branch().name(), all.getLast().afterTerm(), Long.MAX_VALUE,
                        chosen.branch().ended().orElse(chosen.branch().until()), Optional.empty()));
    }

    /** Returns a store whose listings show only one branch's backups. */
    public CloudStore storeViewOf(Branch branch) {
        return new ForwardingCloudStore(folder.store()) {
            @Override
            public Listing list(String keys, Listing.ListCursor after, int limit) throws CloudException {
                return filter(super.list(keys, after, limit), prefix, branch::contains);
            }
        };
    }

    static Listing filter(Listing page, String prefix, Predicate<BackupName> shown) {
        return new Listing(page.items().stream().filter(item -> !item.key().value().startsWith(prefix)
                || BackupName.of(item.key()).map(shown::test).orElse(true)).toList(), page.next());
    }

    /**
     * Ends the current branch after a takeover, so that the new owner never prunes it.
     *
     * @return its name from now on; empty if it has no backups
     */
    public Optional<String> abandonCurrent(Owner newOwner, Instant now) throws CloudException {
        long lastTerm = backups().stream().mapToLong(backup -> backup.name().term()).max()
                .orElse(OwnershipCheck.NO_TERM);
        if (lastTerm <= folder.list().lastAbandonedTerm()) {
            return Optional.empty();
        }
        folder.put(new BranchEnd(newOwner.epoch() - 1, lastTerm, now));
        return Optional.of("epoch-" + (newOwner.epoch() - 1));
    }

    /** Deletes an abandoned branch. Its record goes last, so that an interrupted call can be repeated. */
    public void delete(Branch branch) throws CloudException {
        folder.delete(backups().stream().filter(backup -> branch.contains(backup.name()))
                .map(StoredBackups.Entry::ref).toList());
        folder.delete(
                folder.list().refs(entry -> entry instanceof BranchEnd end && end.lastTerm() == branch.lastTerm()));
    }

    private List<StoredBackups.Entry> backups() throws CloudException {
        return StoredBackups.list(folder.store(), prefix).all();
    }
}
