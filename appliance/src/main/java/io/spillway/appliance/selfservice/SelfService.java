package io.spillway.appliance.selfservice;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.spillway.admin.AuditAnswer;
import io.spillway.appliance.configuration.SelfServiceConfiguration;
import io.spillway.appliance.log.AuditLog;
import io.spillway.appliance.selfservice.NoteLinks.Place;
import io.spillway.appliance.transfer.TransferRequests;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.CopyClaims;
import io.spillway.dashboard.offload.FolderPage;
import io.spillway.share.free.FreeJobs;
import io.spillway.share.free.ReplacedFolders;
import io.spillway.share.free.ShareLedger;
import io.spillway.share.server.Share;
import io.spillway.share.server.ShareFolder;
import io.spillway.transfer.Finding;
import io.spillway.transfer.Tally;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest.Option;
import io.spillway.transfer.bucket.VersionScan;
import io.spillway.transfer.folder.FileAttributes;
import io.spillway.transfer.folder.FileMetadata;
import io.spillway.transfer.job.CopyAssessment;
import io.spillway.transfer.job.TransferJob;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Answers the requests of the self-service page on the leader. */
public final class SelfService {
    private static final Logger LOG = LoggerFactory.getLogger(SelfService.class);
    private static final String ALL_FILES = "*";
    private static final int PAGE_SIZE = 200;
    /** A folder with few freed files among many others is listed in several requests. */
    private static final int MAX_LISTINGS = 50;
    /** Users must leave most of the open jobs to the operators. */
    private static final int MAX_OPEN_JOBS = 4;
    private static final Duration PLAN_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration PLAN_POLL = Duration.ofMillis(20);
    private static final String ASK = " Please ask your helpdesk.";

    private final SelfServiceConfiguration configuration;
    private final NoteLinks links;
    private final TransferRequests transfers;
    private final FreeJobs freeJobs;
    private final DailyUse use;
    private final Consumer<AuditAnswer.Change> audit;
    /** The jobs for whose plans a request is waiting. */
    private final Set<String> awaited = new HashSet<>();

    /**
     * @param file for a POST, the value of the button
     * @param after the name behind which the list continues, encoded as the value of a button
     * @param job the put-back whose progress is wanted
     */
    record Request(String token, Optional<String> file, Optional<String> after, Optional<String> job, String client) {}

    /** @param text the page, or for a redirect the query to go to */
    record Reply(int status, String text) {}

    /** A reason that a user may read. */
    private static final class Declined extends Exception {
        private final int status;

        Declined(int status, String message) {
            super(message);
            this.status = status;
        }
    }

    public SelfService(SelfServiceConfiguration configuration, NoteLinks links, TransferRequests transfers,
            FreeJobs freeJobs,
            DailyUse use, Consumer<AuditAnswer.Change> audit) {
        this.configuration = configuration;
        this.links = links;
        this.transfers = transfers;
        this.freeJobs = freeJobs;
        this.use = use;
        this.audit = audit;
    }

    Reply answer(Request request) {
        try {
            NoteLinks.Link link = links.verify(request.token).orElse(null);
            if (link == null) {
                return fail(404, "This link is not valid. Copy the whole line from the note in your folder.");
            }
            Optional<TransferJob> job = request.job.flatMap(transfers.jobs()::find)
                    .filter(it -> isFor(link.place(), it));
            if (!link.revoked() && request.file.isEmpty() && job.filter(it -> !it.state().isOver()).isPresent()) {
                // The page asks every second, and names no file, so this is not audited.
                return new Reply(200, newPage(link.place(), Optional.empty(), job.map(SelfService::describeProgress),
                        List.of(), false, Optional.empty()));
            }
            return AuditLog.hasCapacity() ? answerAndAudit(link, request, job) : busy();
        } catch (ObjectStoreException e) {
            LOG.warn("The self-service page cannot answer: {}", e.getMessage());
            return busy();
        }
    }

    private Reply answerAndAudit(NoteLinks.Link link, Request request, Optional<TransferJob> ended)
            throws ObjectStoreException {
        Place place = link.place();
        Map<String, String> subject = new LinkedHashMap<>(Map.of("bucket", place.bucket().value()));
        subject.put("folder", place.share() + "/" + place.folder());
        Reply reply = busy();
        try {
            if (link.revoked()) {
                throw new Declined(410, "This link was withdrawn." + ASK);
            }
            if (request.file.isEmpty()) {
                reply = list(place, decode(request.after.orElse("")), ended.flatMap(SelfService::describeFailure));
            } else {
                String name = request.file.get().equals(ALL_FILES) ? "" : decode(request.file.get());
                subject.put("file", name.isEmpty() ? ALL_FILES : name);
                String job = putBack(place, name);
                subject.put("job", job);
                reply = new Reply(303, "?job=" + job);
            }
        } catch (Declined e) {
            reply = fail(e.status, String.valueOf(e.getMessage()));
        } finally {
            audit.accept(AuditLog.write("link of a note",
                    request.file.isEmpty() ? "self-service list" : "self-service put-back",
                    subject, reply.status, request.client));
        }
        return reply;
    }

    private ShareLedger ledgerOf(Place place) {
        return freeJobs.openLedger(place.bucket(), place.prefix(), place.share());
    }

    private Reply list(Place place, String after, Optional<String> problem) throws Declined, ObjectStoreException {
        ShareLedger ledger = ledgerOf(place);
        VersionScan scan = ledger.scanFolder(place.folder(), place.folder() + after);
        List<VersionListing.Version> found = new ArrayList<>();
        for (int listings = 0; scan.hasNext() && found.size() <= PAGE_SIZE && listings < MAX_LISTINGS; listings++) {
            scan.nextPage().forEach(versions -> found.add(versions.getFirst()));
        }
        int start = (place.prefix() + place.folder()).length();
        Optional<String> last = found.size() > PAGE_SIZE
                ? Optional.of(found.get(PAGE_SIZE - 1).key().value())
                : Optional.of(scan.position()).filter(_ -> scan.hasNext());
        List<ObjectStat> freed = ledger.load(found.stream().limit(PAGE_SIZE).toList());
        List<FolderPage.File> files = keepVisible(ledger, place.folder(), freed).stream().map(version -> {
            String name = version.ref().key().value().substring(start);
            return new FolderPage.File(name, encode(name), version.size(),
                    FileMetadata.time(version.attributes().metadata(), "mtime"));
        }).toList();
        return new Reply(200,
                newPage(place, problem, Optional.empty(), files, files.size() < freed.size(),
                        last.map(key -> encode(key.substring(start)))));
    }

    /** Leaves out the files whose names the server hides from some users, and those of an earlier folder of this name. */
    private List<ObjectStat> keepVisible(ShareLedger ledger, String folder, List<ObjectStat> versions)
            throws Declined, ObjectStoreException {
        try (Share share = freeJobs.access().openRecorded(ledger.bucket().namespace(), ledger.address())) {
            var replaced = new ReplacedFolders(share, ledger);
            if (!share.tree().exists(folder)) {
                share.tree().requireReachable();
                throw new Declined(409, "This folder was moved or deleted since its files were archived." + ASK);
            }
            Predicate<Map<String, String>> isVisible;
            try (ShareFolder root = share.openRoot(); ShareFolder opened = root.openFolder(folder)) {
                isVisible = opened.newVisibilityTest();
            }
            List<ObjectStat> own = new ArrayList<>();
            for (ObjectStat version : versions) {
                if (replaced.findAbove(version).isEmpty()
                        && isVisible.test(FileAttributes.storedIn(version).orElse(FileAttributes.PLAIN).xattrs())) {
                    own.add(version);
                }
            }
            return own;
        } catch (TransferException | IOException e) {
            LOG.warn("A user cannot list the freed files of {}: {}", Shell.quote(ledger.address()), e.getMessage());
            throw new Declined(503, "The file server does not answer the archive right now." + ASK);
        }
    }

    /** Starts the put-back of one file, or of all if the name is empty, and returns the job. A second click joins it. */
    private String putBack(Place place, String name) throws Declined, ObjectStoreException {
        String path = name.isEmpty() ? place.folder().replaceFirst("/$", "") : place.folder() + name;
        if (name.contains("/") || !name.isEmpty() && !ledgerOf(place).listsFile(path)) {
            throw new Declined(404, "This file is not in the archive's list. It may be back in its folder already.");
        }
        try {
            Admission admission = admit(place, path);
            // A slow share must not hold up the users of others, so nobody waits for a plan under the lock.
            return admission.isNew ? start(awaitPlan(admission.job)) : admission.job.id();
        } catch (TransferException | JobRefusedException e) {
            LOG.warn("A user cannot put back {}: {}", Shell.quote(place.share() + "/" + path), e.getMessage());
            throw new Declined(503, "The files cannot be put back right now." + ASK);
        }
    }

    private record Admission(TransferJob job, boolean isNew) {}

    private synchronized Admission admit(Place place, String path)
            throws Declined, JobRefusedException, ObjectStoreException, TransferException {
        List<TransferJob> open = new ArrayList<>();
        for (TransferJob job : transfers.jobs().list()) {
            if (!job.request().has(Option.ONE_FOLDER) || job.state().isOver()) {
                continue;
            }
            if (job.state() == JobState.READY && !awaited.contains(job.id())) {
                // A plan is left over only if the leader has changed during a request.
                TransferJob _ = transfers.jobs().withdraw(job.id());
            } else if (isFor(place, job) && job.request().putBackPath().equals(Optional.of(path))
                    && (job.state() == JobState.RUNNING || awaited.contains(job.id()))) {
                return new Admission(job, /* isNew= */ false);
            } else {
                open.add(job);
            }
        }
        if (open.size() >= MAX_OPEN_JOBS) {
            throw new Declined(503, "Many files are being put back right now. Please try again in a few minutes.");
        }
        TransferJob created = transfers.planForLink(place.bucket(), place.prefix(), place.share(), path);
        awaited.add(created.id());
        return new Admission(created, /* isNew= */ true);
    }

    private synchronized String start(TransferJob job)
            throws Declined, JobRefusedException, ObjectStoreException, TransferException {
        awaited.remove(job.id());
        try {
            if (job.state() != JobState.READY) {
                throw new TransferException.Refused(job.problem().orElse("its plan has not finished in time"));
            }
            requireRoom(job);
        } catch (Declined | TransferException e) {
            TransferJob _ = transfers.jobs().withdraw(job.id());
            throw e;
        }
        use.add(bytesToDownload(job));
        return transfers.jobs().control(job.id(), JobAction.RESUME).id();
    }

    /** A file in the quarantine costs neither a download nor space. */
    private static long bytesToDownload(TransferJob job) {
        return job.progress().of(TransferJob.Phase.PLAN).get(Tally.Count.FETCHED).bytes();
    }

    private TransferJob awaitPlan(TransferJob created) {
        long end = System.nanoTime() + PLAN_TIMEOUT.toNanos();
        TransferJob job = created;
        while (job.state() == JobState.PLANNING && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(PLAN_POLL.toNanos());
            job = transfers.jobs().find(created.id()).orElse(job);
        }
        return job;
    }

    private void requireRoom(TransferJob job) throws Declined {
        long bytes = bytesToDownload(job);
        if (bytes > configuration.dailyBytes() - use.bytes()) {
            throw new Declined(429, "That is more than may still be put back today. Choose fewer files, or try again"
                    + " tomorrow. If you need them sooner, ask your helpdesk.");
        }
        long promised = transfers.jobs().list().stream()
                .filter(other -> other.state() == JobState.RUNNING
                        && other.request().destination().equals(job.request().destination()))
                .mapToLong(SelfService::bytesToDownload).sum();
        if (bytes > 0 && job.progress().survey().free() - promised - bytes < configuration.minFreeBytes()) {
            throw new Declined(507, "The file server has too little free space for that." + ASK);
        }
    }

    private static boolean isFor(Place place, TransferJob job) {
        String path = job.request().putBackPath().orElse("");
        return job.request().has(Option.ONE_FOLDER) && job.request().bucket().equals(place.bucket())
                && job.request().prefix().equals(place.prefix()) && job.request().destination().equals(place.share())
                && (place.folder().equals(path.substring(0, path.lastIndexOf('/') + 1))
                        || place.folder().equals(path + "/"));
    }

    private static String describeProgress(TransferJob job) {
        return "Putting back: %,d of %s.".formatted(
                job.progress().of(TransferJob.Phase.COPY).get(Tally.Count.COPIED).objects(),
                Plural.count(job.toCopy().objects(), "file"));
    }

    /** The job's own messages are for operators, and may name other places. */
    private static Optional<String> describeFailure(TransferJob job) {
        if (!CopyAssessment.of(job, Instant.now()).accepting(List.of(CopyClaims.NAME_TAKEN.id())).holds()) {
            return Optional.of(
                    "Not every file could be put back as it was. Please ask your helpdesk about job " + job.id() + ".");
        }
        return Optional
                .of("Another file of the same name is in the folder, and was left as it is. Rename it, and try again.")
                .filter(_ -> job.found().containsKey(Finding.Kind.NAME_TAKEN));
    }

    private String newPage(Place place, Optional<String> problem, Optional<String> progress,
            List<FolderPage.File> files, boolean hidesFiles,
            Optional<String> next) {
        String path = (place.share() + "/" + place.folder()).replaceFirst("/$", "");
        return new FolderPage(path.substring(path.lastIndexOf('/') + 1), problem, progress, files, hidesFiles, next,
                configuration.helpdesk()).render();
    }

    Reply busy() {
        return fail(503, "The archive does not answer right now. Please try again in a few minutes.");
    }

    Reply fail(int status, String problem) {
        return new Reply(status,
                new FolderPage("", Optional.of(problem), Optional.empty(), List.of(), false, Optional.empty(),
                        configuration.helpdesk()).render());
    }

    /** Browsers change the line ends in a form's values, and a name may have some. */
    private static String encode(String name) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(name.getBytes(UTF_8));
    }

    private static String decode(String value) throws Declined {
        try {
            return new String(Base64.getUrlDecoder().decode(value), UTF_8);
        } catch (IllegalArgumentException _) {
            throw new Declined(400, "This request is not one of the page's. Open the link of the note again.");
        }
    }
}
