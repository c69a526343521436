package io.spillway.cluster.directory;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.directory.ContainerCommand.Graces;

/** Creates, configures, moves and removes a container's file. */
public sealed interface FileCommand extends ContainerCommand {
    /**
     * Creates the container's file.
     *
     * @param site the site that writes to it
     * @param locking whether versioning and Object Lock are enabled
     * @param following whether the container is a site replica
     */
    record CreateFile(ContainerRef container, AccountName account, ContainerName name, ClusterId site,
            boolean locking, boolean following) implements FileCommand {
        public CreateFile(ContainerRef container, AccountName account, ContainerName name, ClusterId site) {
            this(container, account, name, site, false, false);
        }
    }

    /**
     * Closes a container that has no versions or uploads to further writes. Open writes are aborted, backups become
     * garbage notes, and expired versions are purged. It is idempotent.
     *
     * @param graces empty in log entries that predate backups
     */
    record CloseFile(ContainerRef container, Optional<Graces> graces) implements FileCommand {}

    /** Marks the file of a drained container for removal. */
    record DropFile(ContainerRef container) implements FileCommand {}

    /**
     * Gives up a file that no member has intact: each sets its remains aside, and keeps no log for it. The bucket then
     * refuses all but {@link DropFile}. The leader answers {@link Refusal.ConditionFailed} unless all members have
     * confirmed the loss.
     *
     * @param force whether to give up a damaged file that still opens
     */
    record AbandonFile(ContainerRef container, boolean force) implements FileCommand {
        public AbandonFile(ContainerRef container) {
            this(container, false);
        }
    }

    /**
     * Puts a file back in use after entry {@code from} has met a bad row on every member. None has applied its commands
     * since.
     */
    record ResumeFile(ContainerRef container, long from) implements FileCommand {}

    /**
     * One step of the bucket's move to another Raft group (ADR 44). Each step can be repeated.
     *
     * @param move counts the bucket's moves, so that a late step of an earlier one has no effect
     */
    record Handoff(ContainerRef container, long move, Step step) implements FileCommand {
        public enum Step {
            EXPECT, FREEZE, ADOPT, RESUME, EVICT
        }
    }

    /** Replaces the container's own tags. */
    record TagContainer(ContainerRef container, Tags tags) implements FileCommand {}

    record SetVersioning(ContainerRef container, Versioning versioning) implements FileCommand {}

    /** Sets the container's Object Lock configuration. */
    record LockContainer(ContainerRef container, ObjectLock.Settings settings) implements FileCommand {}

    /**
     * Replaces the notification rules. Each webhook in a rule starts following the change log; a webhook no longer in
     * any rule gets no later events.
     */
    record SetNotifications(ContainerRef container, List<NotificationRule> rules) implements FileCommand {
        public SetNotifications {
            rules = List.copyOf(rules);
        }
    }

    /** Replaces the lifecycle configuration; empty for none. */
    record SetLifecycle(ContainerRef container, Optional<StoredLifecycle> lifecycle) implements FileCommand {}

    /** Replaces the container's settings document of one kind; without a document it is removed. */
    record SetDocument(ContainerRef container, String kind,
            Optional<String> document) implements FileCommand {}

    /**
     * Replaces several settings documents, or none. Refused with {@link Refusal.ConditionFailed} if any document has
     * changed since it was read.
     *
     * @param expected the {@link #digest} of all documents
     * @param changes by kind; an empty document is removed
     */
    record SwapDocuments(ContainerRef container, String expected, Map<String, String> changes) implements FileCommand {
        public SwapDocuments {
            changes = Collections.unmodifiableMap(new TreeMap<>(changes));
        }

        public static String digest(Map<String, String> documents) {
            MessageDigest digest = Digests.sha256();
            new TreeMap<>(documents).forEach((kind, document) -> digest
                    .update((kind + " " + document.length() + " " + document).getBytes(StandardCharsets.UTF_8)));
            return HexFormat.of().formatHex(digest.digest());
        }

        @Override
        public Optional<FormatFeature> requiredFeature() {
            return Optional.of(FormatFeature.CONDITIONAL_SETTINGS);
        }
    }

    /** Sets the container's quotas; empty means unlimited. Existing objects are unaffected. */
    record LimitContainer(ContainerRef container, Optional<Long> objects,
            Optional<Long> bytes) implements FileCommand {}
}
