package io.spillway.appliance.free;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.appliance.transfer.TransferRequests;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.policy.DurationText;
import io.spillway.share.free.FreeJob;
import io.spillway.share.free.FreeJobs;
import io.spillway.share.free.FreeRequest;
import io.spillway.share.smb.SmbShares;
import io.spillway.tiering.keys.Rehearsals;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.TransferException.Refused;
import org.jspecify.annotations.Nullable;

/** Checks a request to free a share, and creates its job. */
public record FreeRequests(FreeJobs jobs, TransferRequests transfers, Rehearsals rehearsals,
        RegistryDirectory directory) {
    /** A week covers the weekly jobs that may miss a file. */
    public static final String DEFAULT_GRACE = "7d";
    public static final String DEFAULT_IDLE = "30d";
    private static final Duration MAX_DURATION = Duration.ofDays(3650);

    /**
     * Frees the absolute {@code folder}, which was offloaded to {@code bucket} under {@code prefix}. Files stay in the
     * quarantine for {@code grace}, such as 7d. A file that was read since its copy, and within {@code idle}, stays on
     * the share. {@code rehearsal} is the receipt of a rehearsed restore, which replaces the job's
     * recovery test. With {@code listOnly}, the safe files are listed instead of moved. The {@code grant} of a local
     * command line allows reading only. An {@code smb://} address takes {@code credentials} as for an offload.
     */
    @Serdeable
    public record WantedFreeJob(@Nullable String folder, @Nullable String bucket, @Nullable String prefix,
            @Nullable List<String> exclude, @Nullable String grace, @Nullable String idle, @Nullable String rehearsal,
            @Nullable Boolean listOnly, @Nullable String grant, @Nullable Map<String, String> credentials) {
        @Override
        public String toString() {
            return "a free-source job for " + bucket;
        }
    }

    public FreeJob plan(NamespaceName namespace, WantedFreeJob wanted)
            throws Refused, JobRefusedException, ObjectStoreException {
        ContainerName bucket = TransferRequests.parseBucket(namespace, wanted.bucket());
        AccountName account = directory.findContainer(bucket)
                .orElseThrow(() -> new Refused(
                        "there is no bucket " + bucket.localName() + "; name the one that the share was offloaded to"))
                .account();
        String path = TransferRequests.requireField("folder", wanted.folder());
        var request = new FreeRequest(SmbShares.isNamed(path, wanted.credentials())
                ? jobs.access().smb().admit(namespace, path, wanted.credentials())
                : jobs.access().admit(path, transfers.verifyFolderGrant(wanted.grant(), path)),
                account, bucket,
                TransferRequests.validatePrefix(wanted.prefix()), TransferRequests.validateExcludes(wanted.exclude()),
                parseDuration("grace", Objects.requireNonNullElse(wanted.grace(), DEFAULT_GRACE)),
                parseDuration("idle", Objects.requireNonNullElse(wanted.idle(), DEFAULT_IDLE)),
                Objects.requireNonNullElse(wanted.listOnly(), false));
        if (Stream.of(request.folder().path().split("/", -1)).anyMatch(ShareNames::isWrittenBySpillway)) {
            throw new Refused(path + " is inside a quarantine; name the root of the share");
        }
        if (wanted.rehearsal() != null && !rehearsals.accept(namespace, wanted.rehearsal())) {
            throw new Refused(
                    "the receipt fits no target of this appliance under the current recovery key; run spillway"
                            + " backup restore --rehearse with that key, and copy the receipt from its last line");
        }
        return jobs.plan(request);
    }

    private static Duration parseDuration(String field, String text) throws Refused {
        return DurationText.parse(text).filter(duration -> duration.compareTo(MAX_DURATION) <= 0).orElseThrow(
                () -> new Refused(field
                        + " is not a duration of up to 10 years; write a whole number and s, m, h, d or y, as in 0s, 12h or 7d"));
    }
}
