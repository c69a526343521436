package io.spillway.cluster.api.object;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.Namespaces;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.policy.lifecycle.Deadlines;
import io.spillway.policy.lifecycle.Lifecycle;
import io.spillway.policy.lifecycle.Lifecycle.SmallObjects;
import io.spillway.policy.lifecycle.LifecycleException;
import io.spillway.policy.lifecycle.LifecycleReader;

/** Containers of the caller's account. */
public interface Containers {
    /**
     * Creates an empty container, owned by the caller's account.
     *
     * @param storagePolicy the default for its objects; empty for that of the namespace
     * @throws ObjectStoreException.ContainerExists if any account has a container of this name in the namespace
     */
    void createContainer(RequestContext context, ContainerName name, Optional<StoragePolicyName> storagePolicy)
            throws ObjectStoreException;

    /** Creates a container with versioning and Object Lock enabled. */
    void createLockingContainer(RequestContext context, ContainerName name, Optional<StoragePolicyName> storagePolicy)
            throws ObjectStoreException;

    ContainerStat statContainer(RequestContext context, ContainerName name) throws ObjectStoreException;

    /** The containers of the caller's account, by name; a container that is being deleted is not among them. */
    List<ContainerStat> listContainers(RequestContext context) throws ObjectStoreException;

    /**
     * Removes an empty container and frees its name. Its file stays until its garbage has been collected; a container
     * made again under the name is another one.
     *
     * @throws ObjectStoreException.ContainerNotEmpty if it holds a version or a delete marker; otherwise its multipart
     *     uploads are aborted
     */
    void deleteContainer(RequestContext context, ContainerName name) throws ObjectStoreException;

    /** Returns a bucket's capacity without authorising the caller. */
    Capacity capacity(ContainerName name) throws ObjectStoreException;

    /**
     * Bytes of objects, without redundancy.
     *
     * @param available an estimate of what can still be written
     */
    record Capacity(long used, long available) {}

    Tags containerTags(RequestContext context, ContainerName name) throws ObjectStoreException;

    /** Replaces the container's tags. */
    void tagContainer(RequestContext context, ContainerName name, Tags tags) throws ObjectStoreException;

    List<NotificationRule> notifications(RequestContext context, ContainerName name) throws ObjectStoreException;

    /**
     * Replaces the container's notification rules, for all changes from now on.
     *
     * @throws ObjectStoreException.NoSuchWebhook if a rule names a webhook that no operator has added for this account
     */
    void setNotifications(RequestContext context, ContainerName name, List<NotificationRule> rules)
            throws ObjectStoreException;

    Versioning versioning(RequestContext context, ContainerName name) throws ObjectStoreException;

    /**
     * Enables or suspends versioning. Existing versions stay.
     *
     * @param versioning {@link Versioning#ENABLED} or {@link Versioning#SUSPENDED}; there is no way back to
     *     {@link Versioning#OFF}
     * @throws ObjectStoreException.WrongVersioning if a container with Object Lock is to be suspended
     */
    void setVersioning(RequestContext context, ContainerName name, Versioning versioning) throws ObjectStoreException;

    /** Returns the Object Lock configuration; empty if Object Lock is off. */
    Optional<ObjectLock.Settings> objectLock(RequestContext context, ContainerName name) throws ObjectStoreException;

    /**
     * Enables or configures Object Lock. Existing versions keep their locks.
     *
     * @throws ObjectStoreException.WrongVersioning if versioning is not enabled
     */
    void setObjectLock(RequestContext context, ContainerName name, ObjectLock.Settings settings)
            throws ObjectStoreException;

    /** Returns the S3 lifecycle configuration, which applies beside the container's policy. */
    Optional<StoredLifecycle> lifecycle(RequestContext context, ContainerName name) throws ObjectStoreException;

    /** Replaces the lifecycle configuration; an empty one deletes it. */
    void setLifecycle(RequestContext context, ContainerName name, Optional<StoredLifecycle> lifecycle)
            throws ObjectStoreException;

    /** Returns the bucket's settings document of one kind; see {@code ContainerDocuments} for kinds and limits. */
    Optional<String> setting(RequestContext context, ContainerName name, String kind) throws ObjectStoreException;

    /**
     * Returns a bucket's owner and documents without authorising anybody. A gateway acts on them, and never shows them
     * unchecked.
     */
    BucketConfiguration configuration(ContainerName name) throws ObjectStoreException;

    /** A bucket's owner, and its settings documents by kind. */
    record BucketConfiguration(AccountName owner, Map<String, String> documents, BucketAccess access) {}

    /** Whether an ACL may name this account. */
    boolean hasAccount(AccountName account);

    /** Replaces the settings document of one kind, which the caller has validated. An empty one removes it. */
    void configure(RequestContext context, ContainerName name, String kind, Optional<String> document)
            throws ObjectStoreException;

    /**
     * Replaces settings documents that the caller has derived from those of {@link #configuration}. A store that
     * several writers share does so atomically.
     *
     * @param changes by kind; an empty document is removed
     * @return false if nothing was changed, because the documents are no longer those expected
     */
    default boolean configureIfUnchanged(RequestContext context, ContainerName name, Map<String, String> expected,
            Map<String, String> changes) throws ObjectStoreException {
        if (!configuration(name).documents().equals(expected)) {
            return false;
        }
        for (Map.Entry<String, String> change : changes.entrySet()) {
            configure(context, name, change.getKey(), Optional.of(change.getValue()).filter(text -> !text.isEmpty()));
        }
        return true;
    }

    /**
     * A lifecycle configuration of S3, which the store keeps, and reads only to abort uploads.
     *
     * @param document the XML, which was checked
     * @param change the number of the container's change that stored it; 0 until it is stored
     */
    record StoredLifecycle(String document, SmallObjects smallObjects, long change) {
        public StoredLifecycle(String document, SmallObjects smallObjects) {
            this(document, smallObjects, 0);
        }

        /** Parses the rules, which were validated before they were stored. */
        public Lifecycle parseRules() {
            try {
                return LifecycleReader.readWithAnyClass(document, () -> "");
            } catch (LifecycleException e) {
                throw new IllegalStateException("a lifecycle configuration was stored that cannot be read: "
                        + e.getMessage(), e);
            }
        }

        /** Returns the deadlines at which the lifecycle rules delete data. */
        public Deadlines deadlines() {
            return new Deadlines(parseRules());
        }
    }

    /** Whether a container keeps what is overwritten or deleted. */
    enum Versioning {
        /** Versioning was never enabled, so a key has at most one version. */
        OFF,
        /** Each write makes a version that stays until it is removed by its id; a delete makes a marker. */
        ENABLED,
        /** Writes and deletes replace the version {@link VersionId#NULL} and leave the others. */
        SUSPENDED
    }

    public record ContainerStat(AccountName account, ContainerName name, Instant created,
            Optional<StoragePolicyName> storagePolicy) {}

    default Namespaces namespaces() {
        return Namespaces.NONE;
    }
}
