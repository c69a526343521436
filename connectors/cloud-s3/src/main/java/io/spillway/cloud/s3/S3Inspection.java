package io.spillway.cloud.s3;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore.TargetFinding;
import io.spillway.cloud.api.CloudStore.TargetFinding.Severity;
import io.spillway.cloud.api.TargetCapabilities.Versions;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.IntelligentTieringFilter;
import software.amazon.awssdk.services.s3.model.IntelligentTieringStatus;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.LifecycleRuleFilter;

/** Looks at a bucket's settings for what would remove or hide our objects. */
final class S3Inspection {
    private final S3Bucket bucket;

    S3Inspection(S3Bucket bucket) {
        this.bucket = bucket;
    }

    /** A bucket with suspended versioning counts as versioned, because its older versions remain. */
    Versions versions() throws CloudException {
        BucketVersioningStatus status = versioning();
        return status == BucketVersioningStatus.ENABLED || status == BucketVersioningStatus.SUSPENDED
                ? Versions.KEPT
                : Versions.NONE;
    }

    private BucketVersioningStatus versioning() throws CloudException {
        try {
            BucketVersioningStatus status = S3Exceptions.call("asking for the versioning of bucket " + bucket.name(),
                    S3Exceptions.Effect.NONE,
                    () -> bucket.client().getBucketVersioning(get -> get.bucket(bucket.name()))).status();
            return status == null ? BucketVersioningStatus.UNKNOWN_TO_SDK_VERSION : status;
        } catch (CloudException.Refused e) {
            if (S3Exceptions.isNotImplemented(e)) {
                return BucketVersioningStatus.UNKNOWN_TO_SDK_VERSION;
            }
            throw e;
        }
    }

    List<TargetFinding> findings() throws CloudException {
        bucket.requireBucketExists();
        List<TargetFinding> findings = new ArrayList<>();
        BucketVersioningStatus versioning = versioning();
        if (versioning == BucketVersioningStatus.ENABLED
                && bucket.dialect().has(S3Dialect.Deviation.STRAY_VERSION_IDS)) {
            findings.add(new TargetFinding(Severity.DANGER,
                    "bucket " + bucket.name()
                            + " keeps versions since it was added, so that a removal only hides an object",
                    S3Puts.DETECT_REMEDY));
        }
        if (bucket.settings().storageClass().equals(S3StorageClass.INTELLIGENT_TIERING)) {
            inspectArchiveTiers(findings);
        }
        if (versioning == BucketVersioningStatus.SUSPENDED) {
            findings.add(new TargetFinding(Severity.DANGER,
                    "versioning of bucket " + bucket.name() + " is suspended, so that a write replaces another",
                    "enable versioning, or take a bucket that never had it"));
        }
        for (LifecycleRule rule : rules(findings)) {
            if (rule.status() == ExpirationStatus.ENABLED && overlapsTargetPrefix(rule)) {
                inspect(rule, findings);
            }
        }
        return List.copyOf(findings);
    }

    private void inspectArchiveTiers(List<TargetFinding> findings) throws CloudException {
        String remedy = "take the prefix out of the bucket's Intelligent-Tiering archive configuration;"
                + " for an archive, add a target with --class GLACIER or DEEP_ARCHIVE";
        try {
            S3Exceptions.call("asking for the archive tiers of bucket " + bucket.name(), S3Exceptions.Effect.NONE,
                    () -> bucket.client()
                            .listBucketIntelligentTieringConfigurations(list -> list.bucket(bucket.name())))
                    .intelligentTieringConfigurationList().stream()
                    .filter(tiers -> tiers.status() == IntelligentTieringStatus.ENABLED
                            && overlaps(prefix(tiers.filter())))
                    .forEach(tiers -> findings.add(new TargetFinding(Severity.NOTE, "configuration \"" + tiers.id()
                            + "\" of bucket " + bucket.name() + " moves objects to archive tiers, from which they"
                            + " have to be restored before they are read", remedy)));
        } catch (CloudException.AccessDenied | CloudException.Refused | CloudException.NotFound e) {
            findings.add(new TargetFinding(Severity.NOTE, "the archive tiers could not be seen: " + e.getMessage(),
                    "allow s3:GetIntelligentTieringConfiguration, or make sure by hand that the bucket has none"));
        }
    }

    private static String prefix(@Nullable IntelligentTieringFilter filter) {
        return filter == null
                ? ""
                : Objects.toString(filter.and() == null ? filter.prefix() : filter.and().prefix(), "");
    }

    private List<LifecycleRule> rules(List<TargetFinding> findings) throws CloudException {
        try {
            return S3Exceptions.call("asking for the lifecycle of bucket " + bucket.name(), S3Exceptions.Effect.NONE,
                    () -> bucket.client().getBucketLifecycleConfiguration(get -> get.bucket(bucket.name()))).rules();
        } catch (CloudException.NotFound _) {
            return List.of();
        } catch (CloudException.AccessDenied | CloudException.Refused e) {
            findings.add(new TargetFinding(Severity.NOTE,
                    "the lifecycle of bucket " + bucket.name() + " could not be seen: " + e.getMessage(),
                    "allow s3:GetLifecycleConfiguration, or make sure by hand that no rule removes objects"));
            return List.of();
        }
    }

    /** Compares only prefixes, because a rule that also filters by tag or size may still match our objects. */
    @SuppressWarnings("deprecation") // Rules from before 2016 have their prefix outside the filter, and still work.
    private boolean overlapsTargetPrefix(LifecycleRule rule) {
        String prefix = rule.prefix() == null ? "" : rule.prefix();
        LifecycleRuleFilter filter = rule.filter();
        if (filter != null && filter.prefix() != null) {
            prefix = filter.prefix();
        } else if (filter != null && filter.and() != null && filter.and().prefix() != null) {
            prefix = filter.and().prefix();
        }
        return overlaps(prefix);
    }

    private boolean overlaps(String prefix) {
        String ours = bucket.target().prefix();
        return ours.startsWith(prefix) || prefix.startsWith(ours);
    }

    private void inspect(LifecycleRule rule, List<TargetFinding> findings) {
        String name = "lifecycle rule \"" + rule.id() + "\" of bucket " + bucket.name();
        boolean expires = rule.expiration() != null
                && (rule.expiration().days() != null || rule.expiration().date() != null);
        if (expires || rule.noncurrentVersionExpiration() != null) {
            findings.add(new TargetFinding(Severity.DANGER, name + " removes objects under our prefix",
                    "take the prefix out of the rule, or remove the rule; Spillway removes what is garbage itself"));
        }
        if (rule.hasTransitions() || rule.hasNoncurrentVersionTransitions()) {
            findings.add(new TargetFinding(Severity.DANGER,
                    name + " moves objects under our prefix to another class, which may be one that is not readable",
                    "take the prefix out of the rule, and give the target the class by --class"));
        }
        if (rule.abortIncompleteMultipartUpload() != null) {
            findings.add(new TargetFinding(Severity.NOTE,
                    name + " removes uploads that are unfinished after "
                            + rule.abortIncompleteMultipartUpload().daysAfterInitiation() + " days",
                    "nothing, if a large object never takes that long: its upload restarts"));
        }
    }
}
