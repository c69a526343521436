package io.spillway.appliance.free;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Error;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.annotation.Status;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.ErrorAnswer;
import io.spillway.admin.free.LedgerAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.RequestNamespace;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.selfservice.NoteLinks;
import io.spillway.appliance.transfer.TransferRequests;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.object.Ledger;
import io.spillway.cluster.api.object.LedgerEntry;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.verdict.ShareClaims;
import io.spillway.transfer.TransferException.Refused;
import io.spillway.transfer.bucket.VersionScan;
import org.jspecify.annotations.Nullable;

/** Shows which versions are the only copies of freed files. */
@Controller("/v1/ledger")
@ExecuteOn(TaskExecutors.BLOCKING)
class LedgerController {
    private static final int PAGE_SIZE = 1000;
    /** A request ends within seconds, even where few versions have entries. */
    private static final int MAX_LISTINGS = 50;

    private final ClusterNode cluster;
    private final NoteLinks links;

    private record Page(List<VersionListing.Version> versions, @Nullable String next) {}

    LedgerController(ClusterNode cluster, NoteLinks links) {
        this.links = links;
        this.cluster = cluster;
    }

    /** Returns a page of the freed files of a bucket, or of one key or folder in it. A page may be empty, though more follow. */
    @Get
    @Needs(Role.OPERATOR)
    LedgerAnswer listFreedFiles(@QueryValue String bucket, @QueryValue @Nullable String path,
            @QueryValue @Nullable String after) throws Refused, ObjectStoreException {
        return toAnswer(scan(TransferRequests.parseBucket(RequestNamespace.current(), bucket), path, after),
                UnaryOperator.identity());
    }

    /** Lets rules and clients destroy the only copies of one page of freed files, and returns that page. */
    @Post("/deletable")
    @Needs(Role.OPERATOR)
    LedgerAnswer allowDeletionOfFreedFiles(@Body WantedDeletable wanted) throws Refused, ObjectStoreException {
        ContainerName bucket = TransferRequests.parseBucket(RequestNamespace.current(), wanted.bucket);
        if (!List.of(ShareClaims.FREED_FILES).equals(wanted.accept)) {
            throw new Refused("rules and clients could then destroy the only copies of these files; to allow that, add"
                    + " --accept " + ShareClaims.FREED_FILES);
        }
        Page page = scan(bucket, wanted.path, wanted.after);
        if (cluster.ledger().update(bucket, page.versions.stream().map(VersionListing.Version::stat)
                .map(version -> Ledger.Change.of(version, version.lock().freed().map(LedgerEntry::asDeletable)))
                .toList()) < page.versions.size()) {
            throw new Refused("some of these files were put back or freed again meanwhile; repeat the request");
        }
        return toAnswer(page, LedgerEntry::asDeletable);
    }

    /**
     * Selects freed files as a listing does.
     *
     * @param accept must be freed-files
     */
    @Serdeable
    record WantedDeletable(@Nullable String bucket, @Nullable String path, @Nullable String after,
            @Nullable List<String> accept) {}

    /** Revokes the self-service links that the notes of a bucket have now, or those of one folder and its subfolders. */
    @Post("/revocations")
    @Needs(Role.OPERATOR)
    @Status(HttpStatus.NO_CONTENT)
    void revokeNoteLinks(@Body WantedRevocation wanted) throws Refused, ObjectStoreException {
        ContainerName bucket = TransferRequests.parseBucket(RequestNamespace.current(), wanted.bucket);
        String path = TransferRequests.validatePrefix(wanted.path);
        String folder = path.isEmpty() || path.endsWith("/") ? path : path + "/";
        if (!folder.isEmpty() && VersionScan.below(cluster.store(), bucket, folder, "", _ -> true).isEmpty()) {
            throw new Refused("the bucket has no folder " + Shell.quote(path) + "; give it as its keys begin");
        }
        links.revoke(bucket, folder);
    }

    /** @param path the folder, as the keys of its files begin */
    @Serdeable
    record WantedRevocation(@Nullable String bucket, @Nullable String path) {}

    private Page scan(ContainerName bucket, @Nullable String givenPath, @Nullable String after)
            throws Refused, ObjectStoreException {
        String path = TransferRequests.validatePrefix(givenPath);
        String folder = path.isEmpty() || path.endsWith("/") ? path : path + "/";
        VersionScan scan = VersionScan.below(cluster.store(), bucket, path, TransferRequests.validatePrefix(after),
                version -> version.stat().lock().freed().isPresent()
                        && (version.key().value().equals(path) || version.key().value().startsWith(folder)));
        List<VersionListing.Version> found = new ArrayList<>();
        String start = scan.position();
        for (int listings = 0; scan.hasNext()
                && (listings < MAX_LISTINGS && found.size() < PAGE_SIZE || scan.position().equals(start)); listings++) {
            scan.nextPage().forEach(found::addAll);
        }
        return new Page(found, scan.hasNext() ? scan.position() : null);
    }

    private static LedgerAnswer toAnswer(Page page, UnaryOperator<LedgerEntry> change) {
        return new LedgerAnswer(page.versions.stream().map(version -> {
            LedgerEntry entry = change.apply(version.stat().lock().freed().orElseThrow());
            return new LedgerAnswer.FreedFileEntry(version.key().value(), entry.placeOf(version.key()),
                    version.id().toString(), version.stat().size(), version.stat().etag(),
                    entry.job().isEmpty() ? null : entry.job(), entry.doubtful(), entry.deletable());
        }).toList(), page.next);
    }

    @Error
    HttpResponse<ErrorAnswer> refused(Refused e) {
        return HttpResponse.<ErrorAnswer>badRequest().body(new ErrorAnswer(String.valueOf(e.getMessage())));
    }
}
