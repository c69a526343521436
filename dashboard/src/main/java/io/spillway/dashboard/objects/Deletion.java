package io.spillway.dashboard.objects;

import java.time.Duration;
import java.util.Map;

import io.micronaut.http.HttpStatus;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.FolderAnswer.Keeping;
import io.spillway.admin.call.S3Calls;
import io.spillway.dashboard.Visit;
import io.spillway.dashboard.Words;
import org.jspecify.annotations.Nullable;

/**
 * Says what a deletion will do in a bucket.
 *
 * @param keeping null if the user may not list the bucket, and so does not learn its settings
 */
public record Deletion(@Nullable Keeping keeping) {
    static Deletion of(Visit visit, String bucket, String key) throws UnreachableException, RefusedException {
        try {
            return new Deletion(
                    visit.call(S3Calls.list(Map.of("bucket", bucket, "prefix", key, "limit", 1))).keeping());
        } catch (RefusedException e) {
            if (e.status() != HttpStatus.FORBIDDEN.getCode()) {
                throw e;
            }
            return new Deletion(null);
        }
    }

    /** Describes the deletion of current objects, without a version ID. */
    public String describeForObjects() {
        return switch (keeping == null ? "off" : keeping.versioning()) {
            case "enabled" -> "A delete marker hides each object, and Undelete brings it back."
                    + " The versions stay, and still take up space.";
            case "suspended" -> "Versioning is suspended, so only the versions that were written while it was enabled"
                    + " stay. The others are deleted. " + describeWayBack();
            default -> describeWayBack();
        };
    }

    /** Describes the deletion of versions by their IDs. */
    public String describeForVersions() {
        return describeWayBack() + (keeping != null && keeping.objectLock()
                ? " A version under retention or a legal hold is not deleted."
                : "");
    }

    private String describeWayBack() {
        if (keeping == null) {
            return "This may be permanent.";
        }
        return keeping.historySeconds() == 0
                ? "This cannot be undone."
                : "An operator can restore what is deleted from the bucket's history for "
                        + Words.duration(Duration.ofSeconds(keeping.historySeconds())) + ".";
    }
}
