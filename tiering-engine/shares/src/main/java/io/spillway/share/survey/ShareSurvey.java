package io.spillway.share.survey;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.fact.FolderTotals;
import io.spillway.share.offload.DueFiles;
import io.spillway.share.survey.FolderReader.Entry;
import io.spillway.share.survey.ParallelWalk.Omission;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferException.Refused;
import io.spillway.transfer.folder.FileStatus;

/**
 * Counts the regular files of a share in bounded memory, and those that are due in each scenario. The scenarios are the
 * {@link #THRESHOLD_DAYS}, or one policy. An instance runs once, and then holds the results.
 */
public final class ShareSurvey {

    public static final List<Integer> THRESHOLD_DAYS = List.of(90, 365, 1095);

    private static final List<Integer> IDLE_DAYS = List.of(30, 90, 365, 1095, 1825);
    private static final List<String> IDLE_LABELS = List.of("up to 30 days", "30 to 90 days", "90 days to 1 year",
            "1 to 3 years", "3 to 5 years", "over 5 years");
    /** Further owners and types count only toward the remainder. */
    private static final int MAX_GROUPS = 50_000;
    /** A longer ending is part of a generated name, and no type. */
    private static final int MAX_TYPE_LENGTH = 10;
    private static final int MAX_NAMED_ERRORS = 20;

    private final SurveyedTree share;
    private final Optional<DueFiles> policy;
    /** Supplies the times of files as a policy sees them. */
    private final DueFiles times;
    private final ElapsedFact measure;
    private final Instant[] thresholdTimes;
    private final Instant[] idleTimes;

    private final FileSum total = new FileSum("");
    private final List<FileSum> byIdleTime = IDLE_LABELS.stream().map(FileSum::new).toList();
    private final List<FileSum> topFolders = new ArrayList<>();
    private final Map<String, FileSum> byType = new HashMap<>();
    private final Map<Integer, FileSum> byOwner = new HashMap<>();
    /** The due files of each scenario, by the power of two of their size. */
    private final FileSum[][] dueBySize;
    private final AllocatedSpace space = new AllocatedSpace(AllocatedSpace.MAX_TRACKED_FILES);
    private final AccessTimeCheck accessTimes;
    private final Map<Omission, Long> omissions = new EnumMap<>(Omission.class);
    private final List<String> errors = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final Subtree root = new Subtree("");

    /** The sums of a folder and of all that is below it. */
    private static final class Subtree {

        final FileSum sum;
        /** For each scenario, the largest folders below in which every file is due. None contains another. */
        final List<List<FileSum>> coldFolders = new ArrayList<>();
        boolean hasUnknownFiles;

        Subtree(String prefix) {
            sum = new FileSum(prefix);
            for (int scenario = 0; scenario < FileSum.MAX_SCENARIOS; scenario++) {
                coldFolders.add(new ArrayList<>());
            }
        }

        void addChild(Subtree child) {
            sum.add(child.sum, 1);
            hasUnknownFiles |= child.hasUnknownFiles;
            for (int scenario = 0; scenario < FileSum.MAX_SCENARIOS; scenario++) {
                boolean cold = !child.hasUnknownFiles && child.sum.bytes() > 0
                        && child.sum.dueBytes(scenario) == child.sum.bytes();
                for (FileSum folder : cold ? List.of(child.sum) : child.coldFolders.get(scenario)) {
                    folder.rankIn(coldFolders.get(scenario));
                }
            }
        }
    }

    /** @param measure {@code IDLE}, or {@code AGE} to ignore access times */
    public ShareSurvey(SurveyedTree share, Optional<DueFiles> policy, ElapsedFact measure, Instant asOf) {
        this.share = share;
        this.policy = policy;
        this.measure = measure;
        times = new DueFiles(List.of(), "", "", "", asOf);
        thresholdTimes = daysBefore(asOf, THRESHOLD_DAYS);
        idleTimes = daysBefore(asOf, IDLE_DAYS);
        accessTimes = new AccessTimeCheck(asOf);
        dueBySize = new FileSum[policy.isPresent() ? 1 : THRESHOLD_DAYS.size()][Long.SIZE];
        Stream.of(dueBySize).forEach(sizes -> Arrays.setAll(sizes, _ -> new FileSum("")));
    }

    private static Instant[] daysBefore(Instant asOf, List<Integer> days) {
        return days.stream().map(count -> asOf.minus(Duration.ofDays(count))).toArray(Instant[]::new);
    }

    /** Walks the share, twice if the policy has rules on folders. The consumer may stop it by throwing. */
    public void run(LongConsumer progress) throws IOException, InterruptedException, TransferException {
        if (policy.isPresent() && policy.get().needsFolders()) {
            addUpFolders(policy.get(), progress);
        }
        var walk = new ParallelWalk<>(share, new Counter());
        total.add(walk.run(progress).sum, 1);
        if (share.server().isPresent()) {
            share.server().get().requireReachable();
            notes.add("Owners are not listed for an smb:// address.");
        }
        if (total.files() == 0 && errors.isEmpty()) {
            throw new Refused(share.name() + " has no files to survey; "
                    + (share.server().isPresent() ? "check the address" : "is the share mounted?"));
        }
        noteOmission(Omission.SNAPSHOT_FOLDER, "Snapshot folders and recycle bins");
        noteOmission(Omission.EXCLUDED, "Excluded files and folders");
        noteOmission(Omission.NOT_A_FILE, "Symbolic links and special files");
        noteOmission(Omission.LONG_NAME, "Files and folders with paths too long for a key");
        notes.addAll(walk.describeUnmatchedExcludes());
        notes.addAll(space.notes());
    }

    private void noteOmission(Omission kind, String subject) {
        if (omissions.containsKey(kind)) {
            notes.add("%s were left out: %,d.".formatted(subject, omissions.get(kind)));
        }
    }

    private void addUpFolders(DueFiles due, LongConsumer progress) throws IOException, InterruptedException, Refused {
        String _ = new ParallelWalk<>(share, new ParallelWalk.Visitor<String>() {
            @Override
            public String enterFolder(String prefix) {
                return prefix;
            }

            @Override
            public void visitFiles(String folder, List<Entry> files) {
                files.forEach(file -> due.addToFolders(file.name(), file.status()));
            }
        }).run(progress);
        if (!due.hasAllFolders()) {
            throw new Refused("the policy's rules ask about more than %,d folders; survey the share in parts"
                    .formatted(FolderTotals.MAX_FOLDERS));
        }
    }

    /** Classifies files in parallel, and changes all sums under its own lock. */
    private final class Counter implements ParallelWalk.Visitor<Subtree> {

        private record Classified(Entry file, int dueIn, int idleRange, String type) {}

        @Override
        public Subtree enterFolder(String prefix) {
            return prefix.isEmpty() ? root : new Subtree(prefix);
        }

        @Override
        public void visitFiles(Subtree folder, List<Entry> files) {
            List<Classified> classified = files.stream().map(this::classify).toList();
            synchronized (this) {
                classified.forEach(file -> count(folder, file));
            }
        }

        private Classified classify(Entry file) {
            Instant lastUse = times.facts("", file.status()).start(measure).orElseThrow();
            int dueIn;
            if (policy.isPresent()) {
                dueIn = policy.get().moveOf(file.name(), file.status()).isPresent() ? 1 : 0;
            } else {
                // This gives the verdicts of the three suggested policies at a fraction of their cost.
                dueIn = file.status().size() == 0 ? 0 : (1 << countLater(thresholdTimes, lastUse)) - 1;
            }
            return new Classified(file, dueIn, countLater(idleTimes, lastUse), Facts.extensionOf(file.name()));
        }

        private static int countLater(Instant[] latestFirst, Instant time) {
            int count = 0;
            while (count < latestFirst.length && latestFirst[count].isAfter(time)) {
                count++;
            }
            return count;
        }

        private void count(Subtree folder, Classified entry) {
            FileStatus status = entry.file.status();
            long size = status.size();
            folder.sum.addFile(size, entry.dueIn);
            byIdleTime.get(entry.idleRange).addFile(size, entry.dueIn);
            addToGroup(byOwner, status.uid(), entry, Integer::toUnsignedString);
            if (entry.type.length() <= MAX_TYPE_LENGTH) {
                addToGroup(byType, entry.type, entry, type -> type.isEmpty() ? "(no extension)" : "." + type);
            }
            for (int scenario = 0; scenario < dueBySize.length; scenario++) {
                if ((entry.dueIn & (1 << scenario)) != 0) {
                    dueBySize[scenario][Long.numberOfLeadingZeros(size)].addFile(size, 0);
                }
            }
            space.add(entry.file, entry.dueIn);
            accessTimes.add(status);
        }

        private static <K> void addToGroup(Map<K, FileSum> groups, K key, Classified entry, Function<K, String> name) {
            FileSum group = groups.get(key);
            if (group == null && groups.size() < MAX_GROUPS) {
                group = new FileSum(name.apply(key));
                groups.put(key, group);
            }
            if (group != null) {
                group.addFile(entry.file.status().size(), entry.dueIn);
            }
        }

        @Override
        public synchronized void omit(Subtree folder, Omission why, String description) {
            omissions.merge(why, 1L, Long::sum);
            folder.hasUnknownFiles |= why == Omission.UNREADABLE || why == Omission.LONG_NAME;
            if (why == Omission.UNREADABLE && errors.size() < MAX_NAMED_ERRORS) {
                errors.add(description);
            }
        }

        @Override
        public synchronized void leaveFolder(Subtree folder, Subtree parent) {
            parent.addChild(folder);
            if (parent.equals(root)) {
                folder.sum.rankIn(topFolders);
            }
        }
    }

    public int scenarioCount() {
        return dueBySize.length;
    }

    public FileSum total() {
        return total;
    }

    public long usedBytes() {
        return space.usedBytes();
    }

    public long freedBytes(int scenario) {
        return space.freedBytes(scenario);
    }

    /** Returns the due files in groups of similar size, as the cost model needs them. */
    public List<FileSum> dueBySize(int scenario) {
        return Stream.of(dueBySize[scenario]).filter(group -> group.files() > 0).toList();
    }

    public List<FileSum> coldFolders(int scenario) {
        return root.coldFolders.get(scenario);
    }

    public List<FileSum> byIdleTime() {
        return byIdleTime;
    }

    public List<FileSum> byTopFolder() {
        return total.splitInto(topFolders);
    }

    public List<FileSum> byType() {
        return total.splitInto(byType.values());
    }

    /** Only the listed owners are looked up, because each may take a request to a directory service. */
    public List<FileSum> byOwner() {
        if (share.server().isPresent()) {
            return List.of();
        }
        return total.splitInto(byOwner.entrySet().stream()
                .sorted(Comparator.comparingLong(owner -> -owner.getValue().bytes())).limit(FileSum.LISTED)
                .map(owner -> new FileSum(UserNames.find(owner.getKey()).orElse("uid " + owner.getValue().name()))
                        .add(owner.getValue(), 1))
                .toList());
    }

    /** Returns why the access times cannot be trusted. */
    public Optional<String> findAccessTimeProblem() {
        return accessTimes.findProblem(share);
    }

    public long snapshotFolderCount() {
        return omissions.getOrDefault(Omission.SNAPSHOT_FOLDER, 0L);
    }

    public long unreadableCount() {
        return omissions.getOrDefault(Omission.UNREADABLE, 0L);
    }

    /** Returns the first unreadable files and folders, each with the cause. */
    public List<String> errors() {
        return errors.stream().sorted().toList();
    }

    public List<String> notes() {
        return notes;
    }
}
