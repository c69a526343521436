package io.spillway.share.offload;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule;
import io.spillway.policy.fact.FolderTotals;
import io.spillway.share.server.Share;
import io.spillway.share.smb.SmbAddress;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.Finding;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Tally.Count;
import io.spillway.transfer.Tally.Effect;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.Transfer.Item;
import io.spillway.transfer.Transfer.Items;
import io.spillway.transfer.Transfer.Notice;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.bucket.Bucket;
import io.spillway.transfer.bucket.OffloadTargets;
import io.spillway.transfer.folder.ChangeTimes;
import io.spillway.transfer.folder.FileMetadata;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.FolderImport;
import io.spillway.transfer.folder.FolderWalk;
import io.spillway.transfer.folder.FolderWalk.Entry;

/**
 * An import of the files that are due, with their parent folders. Each file goes straight to its target, so the size of
 * the local disks does not matter.
 *
 * @param asOf the time of all verdicts, which is when the job was created
 * @param planned the tally of the plan, once there is one
 */
public record FolderOffload(TransferRequest request, Instant asOf, Tally planned, Share share, FolderImport copier,
        Bucket bucket,
        List<PolicyVersion> policies, OffloadTargets targets, Selection selection,
        Throttle throttle) implements Transfer {
    /** The clock of a NAS may be behind ours by this much. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofDays(1);

    private TransferRequest.Offload offloadSettings() {
        return request.offload().orElseThrow();
    }

    private PolicyVersion policy() throws TransferException {
        return policies.stream().findFirst()
                .filter(now -> now.policy().name().equals(offloadSettings().policy())
                        && now.number() == offloadSettings().version())
                .orElseThrow(() -> new TransferException.Refused(
                        "version " + offloadSettings().version() + " of policy " + offloadSettings().policy()
                                + " no longer governs bucket " + request.bucket()
                                + "; repeat the command, which copies only what is missing"));
    }

    @Override
    public List<Notice> check() throws TransferException, ObjectStoreException {
        requireMounted();
        requireNoRetention();
        if (offloadSettings().scheduled() && !bucket.exists()) {
            throw new TransferException.Refused("bucket " + request.bucket()
                    + " was deleted; end the schedule with spillway bucket source remove");
        }
        List<Notice> notices = new ArrayList<>(targets.check(request, policy()));
        notices.addAll(copier.checkTopFolder());
        for (Rule rule : policy().policy().rules()) {
            String name = "Rule \"" + rule.name() + "\" ";
            boolean asksFolders = rule.when().folderDepths().findAny().isPresent();
            if (rule.then() instanceof Rule.Action.Tier tier && !tier.keepLocal().isZero()) {
                notices.add(new Notice(name + "keeps local copies, but an offload makes none.", false));
            } else if (rule.then() instanceof Rule.Action.Expire && policy().policy().expiryNeedsFolders(rule)) {
                notices.add(new Notice(name + "depends on whole folders, so it will delete nothing in offloaded ones.",
                        false));
            } else if (asksFolders && rule.then() instanceof Rule.Action.Recall) {
                notices.add(new Notice(
                        name + "sees only the offloaded part of a folder, and may recall it to the local disks.",
                        true));
            }
        }
        return notices;
    }

    private void requireNoRetention() throws TransferException, ObjectStoreException {
        if (bucket.defaultRetention().isPresent() || policy().policy().retains()) {
            throw new TransferException.Refused("new objects of bucket " + request.bucket()
                    + " get a retention, which an"
                    + " offload cannot carry to the target; use spillway bucket import, or a bucket without retention");
        }
    }

    private void requireMounted() throws TransferException {
        copier.requireMounted();
        try {
            if (copier.listFirstNames().stream().allMatch(ShareNames::isMadeByTheSystem)) {
                throw new TransferException.Unreachable(request.source() + " is empty; "
                        + (SmbAddress.isAddress(request.source())
                                ? "check the share on its server"
                                : "mount the share"));
            }
        } catch (IOException e) {
            copier.requireMounted();
            throw new TransferException.Unreachable("the appliance cannot read " + request.source() + " ("
                    + FileErrors.reason(e) + "); " + (SmbAddress.isAddress(request.source())
                            ? "give the account read access"
                            : "mount the share, and give the user of the service read access"));
        }
    }

    @Override
    public void prepare() throws TransferException, ObjectStoreException {
        requireNoRetention();
        copier.prepare();
        targets.prepare(request, policy());
    }

    private DueFiles loadRules() throws TransferException {
        PolicyVersion own = policy();
        var rules = new DueFiles(policies, request.account().value(), request.bucket().value(), request.prefix(), asOf);
        if (rules.needsFolders()) {
            FolderWalk walk = copier.walk("", request.newExcludes());
            for (Optional<Entry> entry = nextEntry(walk); entry.isPresent(); entry = nextEntry(walk)) {
                if (entry.get() instanceof Entry.Found found) {
                    rules.addToFolders(found.name(), found.status());
                }
            }
        }
        if (!rules.hasAllFolders()) {
            throw new TransferException.Refused(
                    "policy %s asks about more than %,d folders; offload parts of the share one by one"
                            .formatted(own.policy().name(), FolderTotals.MAX_FOLDERS));
        }
        return rules;
    }

    private boolean isMountPoint(String folder) {
        String root = request.source().endsWith("/") ? request.source() : request.source() + "/";
        return offloadSettings().mounts().contains(root + folder.substring(0, folder.length() - 1));
    }

    /** Checks the mounts wherever an unmounted file system could pass for missing files. */
    private Optional<Entry> nextEntry(FolderWalk walk) throws TransferException {
        throttle.throwIfStopped();
        Optional<Entry> entry = walk.next();
        if (!(entry.orElse(null) instanceof Entry.Found found)
                || (found.status().type() == FileStatus.FOLDER
                        && isMountPoint(found.name()))) {
            requireMounted();
        }
        return entry;
    }

    @Override
    public Items items(String after, Excludes excludes) throws TransferException, ObjectStoreException {
        return copier.inBatchesToCompare(new SelectedItems(after, excludes, /* copying= */ false));
    }

    @Override
    public Items itemsToPlan(String after, Excludes excludes) throws TransferException, ObjectStoreException {
        return copier.keepingWalk(new SelectedItems(after, excludes, /* copying= */ false), after);
    }

    @Override
    public Items itemsToCopy(String after, Excludes excludes, Tally plan)
            throws TransferException, ObjectStoreException {
        requireMounted();
        if (!plan.get(Count.UNCHANGED).equals(plan.get(Count.TOTAL))) {
            // The folders are added up before the copy's own reads.
            var _ = selection.rules(this::loadRules);
        }
        return copier.withPackUploadsAhead(copier.mayReplayWalk(after)
                ? copier.replayForCopy(selection::remember)
                : copier.inBatches(new SelectedItems(after, excludes, /* copying= */ true)), after, plan);
    }

    @Override
    public Items itemsToCompare(String after, Excludes excludes, Tally copy)
            throws TransferException, ObjectStoreException {
        return copier.mayReplayForComparison(after, copy) ? copier.replayForComparison() : items(after, excludes);
    }

    @Override
    public List<Notice> describePlan(Tally plan) {
        return copier.describeComparison(plan);
    }

    @Override
    public void close() {
        copier.close();
    }

    /** A parent folder is listed after files that the walk found later, so a resumed plan would count those twice. */
    @Override
    public boolean plansInOnePass() {
        return true;
    }

    @Override
    public void finishComparison(Tally compared) throws TransferException, ObjectStoreException {
        copier.finishComparison(compared);
        long dropped = planned.get(Count.DUE).objects() - compared.get(Count.DUE).objects();
        if (dropped > 0) {
            compared.add(Finding.Kind.NO_LONGER_DUE, dropped);
        }
    }

    /** The comparison may have waited for moves, which the backup beside it lacks. */
    @Override
    public void complete(Tally copied) throws TransferException, ObjectStoreException {
        targets.backUp(request.bucket());
    }

    /** Lists each selected file behind those of its parent folders that are not listed yet. */
    private final class SelectedItems implements Items {
        private final DueFiles rules;
        private final FolderWalk walk;
        private final boolean copying;
        private final Deque<Item> ready = new ArrayDeque<>();
        /** This folder and its parents have been listed. */
        private String listed = "";

        SelectedItems(String after, Excludes excludes, boolean copying) throws TransferException, ObjectStoreException {
            requireMounted();
            this.rules = selection.rules(FolderOffload.this::loadRules);
            this.walk = copier.walk(after, excludes);
            this.copying = copying;
            if (!copying) {
                // The copy reads the attributes from the file that it has open.
                walk.prefetchAttributes((name, file) -> rules.moveOf(name, file).isPresent());
            }
            for (String parent : parentsOf(after, "")) {
                if (findObject(parent).isEmpty()) {
                    break;
                }
                listed = parent;
            }
        }

        @Override
        public Optional<Item> next() throws TransferException, ObjectStoreException {
            while (ready.isEmpty()) {
                switch (nextEntry(walk).orElse(null)) {
                    case null -> {
                        return Optional.empty();
                    }
                    case Entry.LeftOut(String name, Finding.Kind kind, String detail) ->
                        ready.add(new Skipped(name, kind, detail));
                    case Entry.Found folder when folder.status().type() == FileStatus.FOLDER -> {
                    }
                    case Entry.Found file -> judge(file);
                }
            }
            return Optional.of(ready.remove());
        }

        private void judge(Entry.Found found) throws TransferException, ObjectStoreException {
            String name = found.name();
            FileStatus file = undoEarlierCopy(name, selection.beforeOwnReads(name, found.status()));
            Optional<Effect> effect = rules.effectOf(name, file);
            Optional<Effect> move = effect
                    .filter(it -> !it.expires() && it.policy().equals(offloadSettings().policy()));
            if (move.isEmpty()) {
                move = findOwnCopy(name, file);
            }
            if (move.isPresent()) {
                if (copying) {
                    selection.remember(name, file);
                }
                addParents(name);
                ready.add(copier.itemOf(new Entry.Found(name, file, false, found.attributes()), move));
            } else if (!copying) {
                ready.add(new Staying(name, effect.filter(Effect::expires).isPresent() ? Count.EXPIRING : Count.NOT_DUE,
                        file.size()));
            }
        }

        /** Returns the status with its former access time, if only an earlier offload's read keeps the file from being due. */
        private FileStatus undoEarlierCopy(String name, FileStatus file) throws ObjectStoreException {
            if (!file.accessed().isAfter(file.modified()) || !share.mayRecordOwnReads(file)
                    || rules.moveOf(name, file).isPresent()
                    || rules.moveOf(name, file.withAccessTime(file.modified())).isEmpty()) {
                return file;
            }
            ObjectStat object = findObject(name).orElse(null);
            if (object == null) {
                return file;
            }
            FileStatus before = ChangeTimes.beforeOwnRead(file, object);
            return FileMetadata.time(object.attributes().metadata(), "atime")
                    .filter(_ -> before.accessed().isBefore(object.version().writtenAt().plus(Share.OWN_READ_WINDOW)))
                    .map(before::withAccessTime).orElse(before);
        }

        /** Returns a move for a file that this job has copied, which is compared even if it is no longer due. */
        private Optional<Effect> findOwnCopy(String name, FileStatus file) throws ObjectStoreException {
            Instant start = asOf.minus(MAX_CLOCK_SKEW);
            Optional<Effect> anyMove = planned.effects().keySet().stream().filter(effect -> !effect.expires())
                    .findFirst();
            boolean mayHaveWarmed = rules.needsFolders() || file.accessed().isAfter(start)
                    || file.changed().isAfter(start);
            return !copying && anyMove.isPresent() && mayHaveWarmed
                    && findObject(name).filter(object -> object.version().writtenAt().isAfter(asOf)).isPresent()
                            ? anyMove
                            : Optional.empty();
        }

        private void addParents(String name) throws TransferException {
            if (name.lastIndexOf('/') + 1 == listed.length() && name.startsWith(listed)) {
                return;
            }
            for (String parent : parentsOf(name, listed)) {
                ready.add(folderItem(parent));
                listed = parent;
            }
        }

        private Item folderItem(String name) throws TransferException {
            try {
                FileStatus status = copier.stat(name);
                return status.type() == FileStatus.FOLDER
                        ? copier.itemOf(new Entry.Found(name, status, false), Optional.empty())
                        : new Skipped(name, Finding.Kind.UNSTABLE, "it is no longer a folder");
            } catch (IOException e) {
                requireMounted();
                return new Skipped(name,
                        e instanceof NoSuchFileException ? Finding.Kind.VANISHED : Finding.Kind.UNREADABLE,
                        FileErrors.reason(e));
            }
        }
    }

    private Optional<ObjectStat> findObject(String name) throws ObjectStoreException {
        Optional<ObjectKey> key = bucket.key(name);
        return key.isPresent() ? bucket.current(key.get()) : Optional.empty();
    }

    /** Returns the folders above a name from the top, except the known folder and those above that. */
    static List<String> parentsOf(String name, String known) {
        int common = Arrays.mismatch(name.toCharArray(), known.toCharArray());
        return IntStream.range(common < 0 ? name.length() : common, name.length()).filter(i -> name.charAt(i) == '/')
                .mapToObj(i -> name.substring(0, i + 1)).toList();
    }

    /** A file that stays on the share. Only the plan counts it. */
    private record Staying(String name, Count reason, long size) implements Item {
        @Override
        public void plan(Tally tally) {
            tally.add(reason, size);
        }

        @Override
        public void copy(Tally tally) {}

        @Override
        public void compare(Tally tally) {}
    }
}
