package io.spillway.demo;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.SiteAnswer;
import io.spillway.admin.SiteAnswer.BucketAnswer;
import io.spillway.admin.SiteAnswer.ProofAnswer;
import io.spillway.admin.SiteAnswer.ProvenAnswer;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.demo.ApplianceChild.Launch;
import io.spillway.demo.ObjectReader.ObjectName;
import io.spillway.demo.ObjectReader.StoredObject;
import io.spillway.demo.ReadBack.Difference;
import io.spillway.demo.SourceFiles.SourceFile;

/**
 * The two-site tour: kills the primary under load, fails over, and restarts the old primary. It verifies every
 * acknowledged file.
 */
final class TwoSites implements Tour {
    private static final String PARIS = DemoFolder.FIRST_SITE;
    private static final String LYON = DemoFolder.SECOND_SITE;
    private static final String BUCKET = "demo";
    /** The load is large enough to be still running at the kill. */
    private static final int OBJECTS = 2_000;
    private static final long BYTES = 64L << 20;
    private static final int UPLOADS_BEFORE_KILL = OBJECTS / 8;
    private static final long POLL_MILLIS = 50;
    /** What takes seconds may take minutes on a machine that does much else. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int MAX_REPORTED_DIFFERENCES = 5;

    private final Narration narration;
    private final CommandText commands;
    private final DemoFolder folder;
    private final Children children;
    private final SourceFiles files;
    private final ApplianceChild lyon;
    private ApplianceChild paris;
    /** What was acknowledged, and when. */
    private final Map<StoredObject, Instant> acknowledgementTimes = new HashMap<>();
    /** The uploads in flight at the kill, which may or may not have been stored. */
    private final Set<ObjectName> unacknowledgedWrites = ConcurrentHashMap.newKeySet();

    private TwoSites(Terminal terminal, Children children, SourceFiles files, List<ApplianceChild> sites) {
        this.narration = terminal.narration();
        this.commands = terminal.commands();
        this.folder = terminal.folder();
        this.children = children;
        this.files = files;
        this.paris = sites.getFirst();
        this.lyon = sites.getLast();
    }

    static TwoSites start(Terminal terminal, Children children, SourceFiles files) throws Exception {
        return new TwoSites(terminal, children, files,
                startSites(terminal.narration(), terminal.commands(), terminal.folder(), children));
    }

    static List<ApplianceChild> startSites(Narration narration, CommandText commands, DemoFolder folder,
            Children children) throws Exception {
        return narration.runStep("Start two sites, paris and lyon", () -> {
            // The secondary uses the primary's access keys.
            Path credentials = folder.siteFolder(PARIS).resolve("credentials");
            List<Launch> launches = List.of(
                    Launch.ofNode(1, folder.siteFolder(PARIS), folder.siteLog(PARIS), credentials),
                    Launch.ofNode(2, folder.siteFolder(LYON), folder.siteLog(LYON), credentials));
            launches.forEach(
                    launch -> narration.printCommand(commands.formatSpillwayCommand(launch.arguments().toArray())));
            return ApplianceChild.start(children, launches);
        });
    }

    @Override
    public String run() throws Exception {
        narration.runStep("Replicate paris to lyon", this::pair);
        narration.runStep("Upload files to paris, and wait until lyon has them",
                () -> uploadAndAwaitReplication(files.files()));
        Instant killed = narration.runStep("Kill paris during further uploads",
                () -> killPrimaryUnderLoad(files.selectBatch(OBJECTS, BYTES)));
        SiteAnswer known = narration.runStep("Fail over to lyon", () -> promote(killed, files.files().getFirst()));
        Set<StoredObject> missing = narration.runStep("Check lyon for every write that paris acknowledged",
                () -> verifyAfterFailover(known, killed));
        narration.runStep("Restart paris, which becomes the secondary", () -> restartOldPrimary(missing));
        return "Every acknowledged write is intact on at least one site.";
    }

    private void pair() throws UnreachableException, RefusedException {
        narration.printCommand(formatSiteCommand(LYON, "site", "invite"));
        String invitation = lyon.administration().inviteSite();
        narration.printCommand(
                formatSiteCommand(PARIS, "site", "add", LYON, "--endpoint", lyon.s3Address(), "--invitation",
                        invitation, "--as", PARIS));
        narration.printCommand(formatSiteCommand(PARIS, "site", "replicate", "--buckets", "*"));
        paris.administration().addSite(LYON, lyon.s3Address(), invitation, PARIS);
    }

    private void uploadAndAwaitReplication(List<SourceFile> files) throws Exception {
        List<StoredObject> stored = paris.s3().putAll(BUCKET, files, narration);
        Instant last = Instant.now();
        stored.forEach(object -> acknowledgementTimes.put(object, last));
        narration.printCommand(formatSiteCommand(PARIS, "site", "status"));
        awaitReplication(paris, last, 0);
        narration.printLine("Both sites have %,d objects (%s), %s after the last upload.".formatted(stored.size(),
                new DataSize(stored.stream().mapToLong(StoredObject::size).sum()), formatElapsed(last)));
    }

    /**
     * Waits until the secondary has every write acknowledged before an instant.
     *
     * @param late the number of objects per bucket that may lack their data
     */
    static void awaitReplication(ApplianceChild primary, Instant before, int late) throws Exception {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        SiteAnswer site = primary.administration().site();
        while (site.complete() == null || !site.complete().isAfter(before) || site.buckets().isEmpty()
                || !site.buckets().stream().allMatch(bucket -> bucket.whole() && bucket.late() <= late)) {
            if (System.nanoTime() - end > 0) {
                throw new DemoException("site " + site.name() + " did not finish replicating: its recovery point is "
                        + site.complete() + (site.problem() == null ? "" : ", and " + site.problem()));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            site = primary.administration().site();
        }
    }

    /** Returns the time of the kill. */
    private Instant killPrimaryUnderLoad(List<SourceFile> batch) throws Exception {
        Map<StoredObject, Instant> answered = new ConcurrentHashMap<>();
        CountDownLatch enough = new CountDownLatch(Math.min(UPLOADS_BEFORE_KILL, batch.size() / 2));
        CompletableFuture<Optional<Exception>> load = CompletableFuture.supplyAsync(() -> {
            try {
                ParallelTasks.forEach(batch, file -> {
                    SourceFile later = file.withKeyPrefix("later/");
                    ObjectName name = new ObjectName(BUCKET, later.key());
                    unacknowledgedWrites.add(name);
                    answered.put(paris.s3().put(BUCKET, later), Instant.now());
                    unacknowledgedWrites.remove(name);
                    enough.countDown();
                });
                return Optional.empty();
            } catch (DemoException | InterruptedException e) {
                // The uploads are expected to fail after the kill.
                return Optional.of(e);
            }
        }, Thread::startVirtualThread);
        while (!enough.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            if (load.isDone()) {
                throw load.get().orElseGet(() -> new DemoException("all uploads finished before the kill"));
            }
        }
        paris.kill(narration);
        Instant killed = Instant.now();
        Optional<Exception> _ = load.get();
        acknowledgementTimes.putAll(answered);
        narration.printLine("Paris had acknowledged %,d of %,d uploads when it was killed."
                .formatted(answered.size(), batch.size()));
        return killed;
    }

    /** Fails over, and returns the secondary's status from before its promotion. */
    private SiteAnswer promote(Instant killed, SourceFile file) throws Exception {
        narration.printCommand(formatSiteCommand(LYON, "site", "promote", "--lost"));
        SiteAnswer known = promoteWithRetry();
        StoredObject first = lyon.s3().put(BUCKET, file.withKeyPrefix("at-lyon/"));
        acknowledgementTimes.put(first, Instant.now());
        narration.printParagraph("Lyon accepted its first write %s after the kill (RTO).".formatted(
                formatElapsed(killed)));
        return known;
    }

    /** Retries, because promotion is refused if the primary was in contact moments ago. */
    private SiteAnswer promoteWithRetry() throws Exception {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            SiteAnswer known = lyon.administration().site();
            try {
                lyon.administration().forcePromote();
                return known;
            } catch (RefusedException e) {
                if (System.nanoTime() - end > 0) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
    }

    /** Returns the objects that the secondary lacks, which may only be the last writes before the kill. */
    private Set<StoredObject> verifyAfterFailover(SiteAnswer known, Instant killed)
            throws DemoException, InterruptedException {
        Instant complete = Optional.ofNullable(known.complete()).orElse(Instant.EPOCH);
        Map<ObjectName, StoredObject> stored = acknowledgementTimes.keySet().stream()
                .collect(Collectors.toMap(StoredObject::name, Function.identity()));
        Set<String> late = known.buckets().stream().map(BucketAnswer::lateObjects).flatMap(List::stream)
                .map(SiteAnswer.LateAnswer::key).collect(Collectors.toSet());
        List<Difference> differences;
        try (Narration.ProgressCounter count = narration.startCounter("Reading objects", acknowledgementTimes.size())) {
            differences = new ReadBack(lyon.s3()).findDifferences(acknowledgementTimes.keySet(), _ -> count.runStep());
        }
        Set<StoredObject> missing = new HashSet<>();
        List<Difference> broken = new ArrayList<>();
        for (Difference difference : differences) {
            StoredObject object = stored.get(difference.object());
            if (object == null) {
                if (!unacknowledgedWrites.contains(difference.object())) {
                    broken.add(difference);
                }
            } else if (difference.kind() == Difference.Kind.LOST
                    && (isAfter(object, complete) || late.contains(object.name().key()))) {
                missing.add(object);
            } else {
                broken.add(difference);
            }
        }
        if (!broken.isEmpty()) {
            throw new DemoException("lyon's recovery point was %s, but %d objects are missing or changed: %s"
                    .formatted(complete, broken.size(),
                            broken.stream().limit(MAX_REPORTED_DIFFERENCES).map(Difference::toString)
                                    .collect(Collectors.joining("; "))));
        }
        narration
                .printLine("%,d objects, %d missing, 0 changed".formatted(acknowledgementTimes.size(), missing.size()));
        narration.printParagraph("Lyon's recovery point was %s, %s before the kill (RPO).%s".formatted(
                complete.truncatedTo(ChronoUnit.MILLIS), formatSeconds(Duration.between(complete, killed)),
                missing.isEmpty() ? "" : " The missing objects had not finished replicating."));
        return missing;
    }

    private boolean isAfter(StoredObject object, Instant time) {
        return acknowledgementTimes.getOrDefault(object, Instant.EPOCH).isAfter(time);
    }

    private void restartOldPrimary(Set<StoredObject> missing) throws Exception {
        narration.printCommand(commands.formatSpillwayCommand("serve", "--data", folder.siteFolder(PARIS)));
        paris = paris.restart(children);
        awaitReplication(lyon, Instant.now(), missing.size());
        narration.printCommand(formatSiteCommand(LYON, "site", "verify"));
        ProofAnswer proof = lyon.administration().compareSites();
        // Objects that were partly replicated at the kill remain complete only at paris.
        long late = proof.buckets().stream().mapToLong(ProvenAnswer::late).sum();
        if (late > missing.size()) {
            throw new DemoException("the sites differ: " + proof);
        }
        narration.printLine("Both sites hold the same %,d versions (%s).".formatted(
                proof.buckets().stream().mapToLong(ProvenAnswer::slots).sum() - late,
                new DataSize(proof.buckets().stream().mapToLong(ProvenAnswer::bytes).sum())));
        narration.printCommand(formatSiteCommand(PARIS, "site", "divergent", "list", BUCKET));
        Set<String> setAside = paris.administration().listUnreplicatedKeys(BUCKET);
        Map<ObjectName, StoredObject> inPlace = missing.stream()
                .filter(object -> !setAside.contains(object.name().key()))
                .collect(Collectors.toMap(StoredObject::name, Function.identity()));
        List<Difference> lost = new ReadBack(paris.s3()).findDifferences(inPlace.values(), _ -> {}).stream()
                .filter(difference -> inPlace.containsKey(difference.object())).toList();
        if (!lost.isEmpty()) {
            throw new DemoException("paris has lost writes that were never replicated: " + lost);
        }
        narration.printLine(missing.isEmpty()
                ? "Lyon has every write that paris acknowledged."
                : "Paris keeps the %,d unreplicated files for an operator to review.".formatted(missing.size()));
    }

    @Override
    public void printNextSteps() throws DemoException, InterruptedException {
        narration.printLine("\nLyon is the primary:");
        lyon.printAddresses(narration, commands);
        narration.printLine("\nParis is the secondary, and serves reads:");
        paris.printAddresses(narration, commands);
        narration.printLine("\nTry these in another terminal:");
        narration.printCommand(formatSiteCommand(LYON, "site", "status"));
        narration.printCommand(formatSiteCommand(PARIS, "site", "promote"));
    }

    @Override
    public ApplianceChild appliance() {
        return lyon;
    }

    private String formatSiteCommand(String site, Object... arguments) {
        List<Object> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--data", folder.siteFolder(site)));
        return commands.formatSpillwayCommand(all.toArray());
    }

    private static String formatElapsed(Instant begun) {
        return formatSeconds(Duration.between(begun, Instant.now()));
    }

    private static String formatSeconds(Duration time) {
        return "%.1f s".formatted(time.toMillis() / 1000.0);
    }

    /** Closes the clients and leaves the sites running. */
    @Override
    public void close() {
        paris.close();
        lyon.close();
    }
}
