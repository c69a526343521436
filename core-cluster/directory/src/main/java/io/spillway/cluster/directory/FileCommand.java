package io.spillway.cluster.directory;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.format.FormatLevel;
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
     * Makes the file.
     *
     * @param site that writes to it
     * @param locking whether it keeps all versions, and locks them
     * @param following whether another site writes to the container, and this one takes its changes over
     */
    record CreateFile(ContainerRef container, AccountName account, ContainerName name, ClusterId site,
            boolean locking, boolean following) implements FileCommand {
        public CreateFile(ContainerRef container, AccountName account, ContainerName name, ClusterId site) {
            this(container, account, name, site, false, false);
        }
    }

    /**
     * Refuses all further writes, if the container holds no version and no upload; writes that were begun are given up,
     * backups become garbage notes, and what had expired goes. Closing a closed one succeeds.
     *
     * @param graces empty in a log of before there were backups
     */
    record CloseFile(ContainerRef container, Optional<Graces> graces) implements FileCommand {}

    /** Marks the file of a drained container for removal. */
    record DropFile(ContainerRef container) implements FileCommand {}

    /**
     * Gives up a file that no member has intact: each sets its remains aside, and keeps no log for it. The bucket then refuses all
     * but {@link DropFile}. The leader answers {@link Refusal.ConditionFailed} unless all members have confirmed the loss.
     *
     * @param force whether to give up a damaged file that still opens
     */
    record AbandonFile(ContainerRef container, boolean force) implements FileCommand, Level24 {
        public AbandonFile(ContainerRef container) {
            this(container, false);
        }
    }

    /** Puts a file back in use after entry {@code from} has met a bad row on every member. None has applied its commands since. */
    record ResumeFile(ContainerRef container, long from) implements FileCommand, Level24 {}

    /**
     * One step of the bucket's move to another Raft group (ADR 44). Each step can be repeated.
     *
     * @param move counts the bucket's moves, so that a late step of an earlier one has no effect
     */
    record Handoff(ContainerRef container, long move, Step step) implements FileCommand, Level24 {
        public enum Step {
            EXPECT, FREEZE, ADOPT, RESUME, EVICT
        }
    }

    /** Replaces the container's own tags. */
    record TagContainer(ContainerRef container, Tags tags) implements FileCommand {}

    record SetVersioning(ContainerRef container, Versioning versioning) implements FileCommand {}

    /** Has the container lock objects by these settings from now on. */
    record LockContainer(ContainerRef container, ObjectLock.Settings settings) implements FileCommand {}

    /**
     * Replaces the rules for events. Each webhook that a rule names follows the changes from now on; one that no rule names any
     * more gets none behind this.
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
            Optional<String> document) implements FileCommand {
        @Override
        public FormatLevel minimumLevel() {
            return BucketAccess.needsLevel25(kind, document.orElse("")) ? FormatLevel.V25 : FormatLevel.V24;
        }
    }

    /** Sets what the container may hold; empty for any number. What it holds already stays. */
    record LimitContainer(ContainerRef container, Optional<Long> objects,
            Optional<Long> bytes) implements FileCommand {}
}
