package io.spillway.transfer.s3;

import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Transfer.Notice;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.s3.S3Failures.ObjectFailure;
import io.spillway.transfer.s3.SourceProfile.Withheld;
import software.amazon.awssdk.core.exception.SdkException;

/** Reports what a version has at the source and its copy will lack. */
final class SourceOmissions {
    /** A plan stops inspecting versions after this many without a finding. The comparison reports on all. */
    private static final int SAMPLE = 100;

    private final S3Source source;
    private final SourceProfile profile;
    private final AtomicLong planned = new AtomicLong();
    private volatile boolean found;
    private volatile boolean skipped;
    private volatile boolean acls;

    SourceOmissions(S3Source source, SourceProfile profile) {
        this.source = source;
        this.profile = profile;
        acls = profile.acls();
    }

    /** Whether the plan should inspect the next version. */
    boolean inspectsNext() {
        if (profile.locks() || found || planned.incrementAndGet() <= SAMPLE) {
            return true;
        }
        skipped = true;
        return false;
    }

    List<Notice> notices() {
        return skipped
                ? List.of(new Notice(
                        "The plan has looked for ACLs in a sample of the objects. The report"
                                + " counts all.",
                        false))
                : List.of();
    }

    void report(String name, SourceVersion version, boolean lacksMetadata, boolean tagsWithheld, Tally tally)
            throws TransferException {
        Set<Withheld> withheld = EnumSet.noneOf(Withheld.class);
        withheld.addAll(profile.withheld());
        if (tagsWithheld) {
            withheld.add(Withheld.TAGS);
        }
        try {
            List<String> grants = acls
                    ? source.limiter().sendMetadataRequest(() -> source.call(() -> grants(version)))
                    : List.of();
            if (!grants.isEmpty()) {
                report(tally, Kind.ACL, name, String.join(", ", grants));
            }
        } catch (ObjectFailure _) {
            withheld.add(Withheld.ACL);
        }
        if (!withheld.isEmpty() || lacksMetadata) {
            report(tally, Kind.WITHHELD, name,
                    (lacksMetadata ? "metadata that HTTP cannot carry; " : "") + Withheld.describe(withheld));
        }
    }

    private void report(Tally tally, Kind kind, String name, String detail) {
        found = true;
        tally.report(kind, name, detail);
    }

    /** Returns the ACL's grants to anyone but the owner. */
    private List<String> grants(SourceVersion version) {
        try {
            var acl = source.client().getObjectAcl(request -> request.bucket(source.location().bucket())
                    .key(version.key())
                    .versionId(version.id().orElse(null)));
            String owner = acl.owner() == null ? "" : Objects.requireNonNullElse(acl.owner().id(), "");
            return acl.grants().stream().filter(grant -> grant.grantee() != null)
                    .flatMap(grant -> Stream
                            .of(grant.grantee().uri(), grant.grantee().id(), grant.grantee().emailAddress())
                            .filter(who -> who != null && !who.isEmpty()).limit(1).filter(who -> !who.equals(owner))
                            .map(who -> grant.permissionAsString() + " for " + who.substring(who.lastIndexOf('/') + 1)))
                    .toList();
        } catch (SdkException e) {
            if (!S3Failures.isUnsupported(e)) {
                throw e;
            }
            acls = false;
            return List.of();
        }
    }
}
