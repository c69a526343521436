package io.spillway.dashboard.objects;

import java.time.Duration;
import java.util.Map;

import io.micronaut.http.HttpRequest;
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
    private static final String QUESTION = "question";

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

    /** Returns the query parameter by which a delete request tells which question the user has confirmed. */
    public String queryFor(boolean versions) {
        return "&" + QUESTION + "=" + fingerprint(versions);
    }

    /** Refuses a request whose question was true when its page was loaded, and no longer is. */
    void requireSameQuestion(HttpRequest<?> request, boolean versions) throws RefusedException {
        if (!fingerprint(versions).equals(request.getParameters().get(QUESTION))) {
            throw new RefusedException("The deletion was stopped, because the bucket's settings have changed since this"
                    + " page was loaded. Reload it, and read the question again", HttpStatus.CONFLICT.getCode());
        }
    }

    /** Whether the question promises Undelete, so that the store must refuse the delete once versioning is suspended. */
    boolean promisesUndelete(boolean versions) {
        return !versions && keeping != null && keeping.versioning().equals("enabled");
    }

    private String fingerprint(boolean versions) {
        return Integer.toHexString((versions ? describeForVersions() : describeForObjects()).hashCode());
    }

    /** Describes the deletion of current objects, without a version ID. */
    public String describeForObjects() {
        boolean expires = keeping != null && keeping.versionsExpire();
        return switch (keeping == null ? "off" : keeping.versioning()) {
            case "enabled" -> "A delete marker hides each object, and Undelete brings it back" + (expires
                    ? ", but only until a rule of this bucket expires its version."
                    : ". The versions stay, and still take up space.");
            case "suspended" -> "Versioning is suspended, so only the versions that were written while it was enabled"
                    + (expires ? " stay, until a rule of this bucket expires them." : " stay.")
                    + " The others are deleted. " + describeWayBack();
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
