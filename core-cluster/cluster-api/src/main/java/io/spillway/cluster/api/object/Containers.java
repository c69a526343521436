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
     * Makes an empty container, owned by the caller's account.
     *
     * @param storagePolicy of objects that name none; without it the namespace's
     * @throws ObjectStoreException.ContainerExists if the name is taken in this namespace, by whomever
     */
    void createContainer(RequestContext context, ContainerName name, Optional<StoragePolicyName> storagePolicy)
            throws ObjectStoreException;

    /** The same, of a container that keeps all versions from the beginning and can lock them. */
    void createLockingContainer(RequestContext context, ContainerName name, Optional<StoragePolicyName> storagePolicy)
            throws ObjectStoreException;

    ContainerStat statContainer(RequestContext context, ContainerName name) throws ObjectStoreException;

    /** The containers of the caller's account, by name; a container that is being deleted is not among them. */
    List<ContainerStat> listContainers(RequestContext context) throws ObjectStoreException;

    /**
     * Removes an empty container and frees its name. Its file stays until its garbage has been collected; a container
     * made again under the name is another one.
     *
     * @throws ObjectStoreException.ContainerNotEmpty if it holds a version or a delete marker; otherwise its multipart uploads are aborted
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

    /** Gives the container these tags instead of those that it had. */
    void tagContainer(RequestContext context, ContainerName name, Tags tags) throws ObjectStoreException;

    List<NotificationRule> notifications(RequestContext context, ContainerName name) throws ObjectStoreException;

    /**
     * Tells webhooks of what happens in the container from now on, by these rules instead of those that it had.
     *
     * @throws ObjectStoreException.NoSuchWebhook if a rule names one that no operator has added for this account
     */
    void setNotifications(RequestContext context, ContainerName name, List<NotificationRule> rules)
            throws ObjectStoreException;

    Versioning versioning(RequestContext context, ContainerName name) throws ObjectStoreException;

    /**
     * Says whether the container keeps what is overwritten or deleted from now on. What it has kept stays.
     *
     * @param versioning {@link Versioning#ENABLED} or {@link Versioning#SUSPENDED}; there is no way back to
     *        {@link Versioning#OFF}
     * @throws ObjectStoreException.WrongVersioning if it is to be suspended and the container locks objects
     */
    void setVersioning(RequestContext context, ContainerName name, Versioning versioning) throws ObjectStoreException;

    /** How the container locks objects; empty if it does not. */
    Optional<ObjectLock.Settings> objectLock(RequestContext context, ContainerName name) throws ObjectStoreException;

    /**
     * Has the container lock objects from now on, by these settings. Versions that are there keep what they have.
     *
     * @throws ObjectStoreException.WrongVersioning if it does not keep all versions
     */
    void setObjectLock(RequestContext context, ContainerName name, ObjectLock.Settings settings)
            throws ObjectStoreException;

    /** By which rules objects of the container move and expire, beside its policy; empty without any. */
    Optional<StoredLifecycle> lifecycle(RequestContext context, ContainerName name) throws ObjectStoreException;

    /** Gives the container this configuration instead of the one that it had; empty for none. */
    void setLifecycle(RequestContext context, ContainerName name, Optional<StoredLifecycle> lifecycle)
            throws ObjectStoreException;

    /** Returns the bucket's settings document of one kind; see {@code ContainerDocuments} for kinds and limits. */
    Optional<String> setting(RequestContext context, ContainerName name, String kind) throws ObjectStoreException;

    /** Returns a bucket's owner and documents without authorising anybody. A gateway acts on them, and never shows them unchecked. */
    BucketConfiguration configuration(ContainerName name) throws ObjectStoreException;

    /** A bucket's owner, and its settings documents by kind. */
    record BucketConfiguration(AccountName owner, Map<String, String> documents, BucketAccess access) {}

    /** Whether an ACL may name this account. */
    boolean hasAccount(AccountName account);

    /** Replaces the settings document of one kind, which the caller has validated. An empty one removes it. */
    void configure(RequestContext context, ContainerName name, String kind, Optional<String> document)
            throws ObjectStoreException;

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

        /** The rules, which have been checked before they were stored. */
        public Lifecycle read() {
            try {
                return LifecycleReader.withAnyClass(document, () -> "");
            } catch (LifecycleException e) {
                throw new IllegalStateException("a lifecycle configuration was stored that cannot be read: "
                        + e.getMessage(), e);
            }
        }

        /** Whether a rule has a storage class that S3 lacks, which format 23 cannot read. */
        public boolean namesTarget() {
            return !Lifecycle.STORAGE_CLASSES.containsAll(read().storageClasses());
        }

        /** What the rules will delete, and when. */
        public Deadlines deadlines() {
            return new Deadlines(read());
        }
    }

    /** Whether a container keeps what is overwritten or deleted. */
    enum Versioning {
        /** It never did: a key has one version at most. */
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
