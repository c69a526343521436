package io.spillway.appliance.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Optional;

import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.configuration.NodeConfiguration;
import io.spillway.cluster.api.access.Identity;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.cluster.datadirectory.PrivateFile;
import io.spillway.tier.restore.RestoreReport;

/**
 * Marks a data directory that shows the backups of a running appliance. A node that starts there changes nothing
 * elsewhere.
 *
 * @param safeUntil from then on, the owner may have removed objects that the view lists
 */
public record ReadOnlyView(Instant safeUntil) {
    private static final String MARKER_FILE_NAME = "read-only";
    private static final String SAFE_UNTIL = "safe-until=";

    /** @param grace for which the owner keeps deleted objects in its targets */
    static ReadOnlyView of(RestoreReport report, Duration grace) {
        return new ReadOnlyView(report.rebuilt().containers().stream().filter(bucket -> bucket.objects() > 0)
                .map(RebuildResult.Container::asOf).min(Comparator.naturalOrder()).orElse(report.newest()).plus(grace)
                .truncatedTo(ChronoUnit.SECONDS));
    }

    public static boolean isAt(Path data) {
        return Files.exists(data.resolve(MARKER_FILE_NAME));
    }

    /** Returns the read-only view in the data directory, or empty if the directory is not such a view. */
    public static Optional<ReadOnlyView> readFrom(Path data) throws StartException {
        if (!isAt(data)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new ReadOnlyView(
                    Instant.parse(Files.readString(data.resolve(MARKER_FILE_NAME)).replace(SAFE_UNTIL, "").strip())));
        } catch (IOException | DateTimeParseException e) {
            throw new StartException(
                    data.resolve(MARKER_FILE_NAME) + " is damaged; restore again into an empty data directory", e);
        }
    }

    void write(Path data) throws IOException {
        PrivateFile.write(data.resolve(MARKER_FILE_NAME), SAFE_UNTIL + safeUntil + "\n");
    }

    /** Refuses a configuration that reaches for the owner's disks or nodes. */
    static void requireIsolated(Configuration configuration) throws StartException {
        NodeConfiguration node = configuration.node();
        if (!node.volumes().stream().allMatch(node::isInsideDataDirectory) || node.cluster().isPresent()
                || configuration.bootstrap().secretFile().isPresent()) {
            throw new StartException("a read-only view uses no volumes outside its data directory and joins no"
                    + " cluster; leave volumes and cluster.* out of its configuration");
        }
    }

    /** Refuses writes, and anonymous reads: a bucket may have been made private since the backup. */
    public static Authoriser wrapAuthoriser(Authoriser next) {
        return (context, action, resource, stored) -> {
            if (context.principal() instanceof RequestContext.Principal.AccountPrincipal caller
                    && caller.identity() instanceof Identity.Anonymous) {
                throw new ObjectStoreException.AccessDenied(action, resource);
            }
            next.authorise(context, action, resource, stored);
            if (!action.isRead()) {
                throw ObjectStoreException.ReadOnly.backupView();
            }
        };
    }

    /** Returns the operator's notice of how long the view is safe to use. */
    public String notice() {
        return "this read-only view is safe until " + safeUntil + " (its oldest backup plus tier.garbage-grace);"
                + " after that, objects that the owner has deleted or recalled may be gone from the target";
    }
}
