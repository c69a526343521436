package io.spillway.cluster.store;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectLock.DefaultRetention;
import io.spillway.cluster.api.object.ObjectLock.Retention;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.PendingVersion;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.directory.Command;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.topology.GroupPlanner;
import io.spillway.cluster.placement.Placement;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.cluster.placement.StoragePolicy;

/**
 * The node's resources that object reads and writes use.
 *
 * @param reads the running reads
 * @param remote reads data in targets
 * @param hasInlineSpace whether the metadata disk has space for inline objects
 * @param threads virtual threads that seal replicas in parallel
 * @param random a secure, thread-safe source of chunk and version IDs
 */
public record LocalNode(StoreSettings settings, Directory directory, Conscience conscience, OpenReads reads,
        RemoteChunks remote,
        BooleanSupplier hasInlineSpace, Executor threads, InstantSource clock, RandomGenerator random) {
    /** A proposal gets this long even near the deadline, since most finish sooner. */
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(1);

    /** Returns this node with another reader of remote data. */
    public LocalNode withRemote(RemoteChunks other) {
        return new LocalNode(settings, directory, conscience, reads, other, hasInlineSpace, threads, clock, random);
    }

    Placement placement() {
        return new Placement(conscience, random);
    }

    /**
     * Returns a stored object's policy, or the default if the object came from another site with a policy unknown here.
     */
    StoragePolicies.NamedPolicy storagePolicy(ContainerName bucket, StoragePolicyName name)
            throws ObjectStoreException {
        StoragePolicies policies = policies(bucket);
        return policies.get(
                policies.policies().containsKey(name) ? name : policies.defaultForNodeCount(conscience.nodeCount()));
    }

    /** The storage policy of a new object. */
    StoragePolicies.NamedPolicy choosePolicy(ContainerEntry bucket, Optional<StoragePolicyName> requested)
            throws ObjectStoreException {
        return policies(bucket.name()).choose(requested, bucket.storagePolicy(), conscience.nodeCount());
    }

    /** The storage policies of a bucket's namespace. */
    StoragePolicies policies(ContainerName bucket) throws ObjectStoreException {
        NamespaceName name = bucket.namespace();
        return name.isDefault()
                ? settings.policies()
                : settings.policies()
                        .of(directory.namespaces().find(name).orElseThrow(() -> new ObjectStoreException.Damaged(
                                "the settings of namespace " + name
                                        + " are missing; set them with: spillway namespace create")));
    }

    Outcome propose(RequestContext context, Command command) {
        return propose(context, Origin.Way.DIRECT, command);
    }

    /** Proposes a command in the name of the request's principal, and within its deadline. */
    Outcome propose(RequestContext context, Origin.Way way, Command command) {
        String by = switch (context.principal()) {
            case Principal.AccountPrincipal client ->
                context.operator().map(Origin.OPERATOR_PREFIX::concat).orElse(client.accessKeyId());
            case Principal.SystemPrincipal(String component) -> component;
        };
        Optional<Origin.Request> request = command instanceof ContainerCommand change
                ? context.client().filter(_ -> directory.isFollowed(change.container()))
                        .map(address -> new Origin.Request(context.requestId(), address))
                : Optional.empty();
        return directory.propose(directory.newOperation(), new Origin(by, way, request), command,
                timeoutFor(context.deadline()));
    }

    private Duration timeoutFor(Instant deadline) {
        Instant now = clock.instant();
        if (deadline.isAfter(now.plus(Directory.PROPOSAL_TIMEOUT))) {
            return Directory.PROPOSAL_TIMEOUT;
        }
        Duration left = Duration.between(now, deadline);
        return left.compareTo(MIN_TIMEOUT) < 0 ? MIN_TIMEOUT : left;
    }

    /** @throws ObjectStoreException.OutcomeUnknown if the proposal timed out */
    Outcome.Applied apply(RequestContext context, Command command, CommandSubject subject) throws ObjectStoreException {
        return subject.requireApplied(propose(context, command));
    }

    /** Creates a version ID, and notifies a gateway that is waiting for it. */
    VersionId announceVersion(ContainerEntry container, ObjectKey key) throws ObjectStoreException {
        VersionId version = newVersion();
        if (PendingVersion.isAwaited(key) && directory.versioning(container.ref()) == Versioning.ENABLED) {
            PendingVersion.OF_REQUEST.get().announce(version);
        }
        return version;
    }

    VersionId newVersion() {
        return VersionId.next(clock.millis(), random);
    }

    /** Refuses a lock that would hold for longer than the appliance allows. */
    void requireRetentionWithinLimit(Optional<Retention> retention) throws ObjectStoreException.RetentionTooLong {
        Instant latest = clock.instant().plus(settings.longestRetention());
        if (retention.filter(given -> given.until().isAfter(latest)).isPresent()) {
            throw new ObjectStoreException.RetentionTooLong(settings.longestRetention());
        }
    }

    @SuppressWarnings("JavaPeriodGetDays") // a retention has years or days, never months
    void requireRetentionWithinLimit(DefaultRetention retention) throws ObjectStoreException.RetentionTooLong {
        // A hundred years, which S3 allows, are as long as its 36,500 days.
        long days = retention.period().getYears() * 365L + retention.period().getDays();
        if (days > settings.longestRetention().toDays()) {
            throw new ObjectStoreException.RetentionTooLong(settings.longestRetention());
        }
    }

    /** Borrows a buffer, which the caller must return to {@link StoreSettings#readBuffers}. */
    ByteBuffer borrowReadBuffer() throws ObjectStoreException.Unavailable {
        return settings.readBuffers().borrow().orElseThrow(() -> new ObjectStoreException.Unavailable(
                "too many reads are running on this node", Duration.ofSeconds(1)));
    }

    /** Borrows a buffer, which the caller must return to {@link StoreSettings#writeBuffers}. */
    ByteBuffer borrowWriteBuffer() throws ObjectStoreException.Unavailable {
        return settings.writeBuffers().borrow().orElseThrow(() -> new ObjectStoreException.Unavailable(
                "too many writes are running on this node", Duration.ofSeconds(1)));
    }

    /** Whether an object of this length stays in its bucket's file, which must have as many copies as its policy. */
    boolean storesInline(StoragePolicy policy, long length) {
        int nodes = conscience.nodeCount();
        return length <= settings.inlineBytes()
                && policy.asCopies(nodes).security().volumes() <= Math.min(nodes, GroupPlanner.GROUP_SIZE)
                && hasInlineSpace.getAsBoolean();
    }
}
