package io.spillway.replication;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.SiteReplicaVerifier;
import io.spillway.cluster.api.transition.SiteReplicaVerifier.Answer;
import io.spillway.cluster.api.transition.SiteReplicaVerifier.Copy;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.failover.SiteRoles;
import io.spillway.replication.protocol.CopyClaim;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.stream.ChangeSender;
import io.spillway.replication.stream.ReplicatedBuckets;

/**
 * Site replicas at the secondary that outlive a deletion at the primary, because their bucket is no longer replicated.
 * The secondary reads each replica before it confirms it.
 */
final class RetainedReplicas {
    /** Well below the call timeout, so a large object is read over several calls. */
    private static final Duration MAX_READ_TIME_PER_CALL = Duration.ofSeconds(5);

    private final SiteContext siteContext;
    private final SiteDirectory directory;
    private final Link link;
    private final SiteRoles roles;
    private final ReplicatedBuckets buckets;

    RetainedReplicas(SiteContext siteContext, Link link, SiteRoles roles, ReplicatedBuckets buckets) {
        this.siteContext = siteContext;
        this.directory = siteContext.directory();
        this.link = link;
        this.roles = roles;
        this.buckets = buckets;
    }

    /** Implements {@link SiteReplicaVerifier#verifyReplicas} at the primary. */
    Answer checkReplicas(String name, ContainerRef ref, List<Generation> versions, long read) {
        Optional<Site> site = siteContext.sites().find().filter(other -> other.name().equals(name));
        Optional<ContainerEntry> container = directory.findContainer(ref);
        if (site.isEmpty()) {
            return SiteReplicaVerifier.NONE.verifyReplicas(name, ref, versions, read);
        }
        if (container.isEmpty()) {
            return new Answer.Wait("the bucket is gone");
        }
        try {
            Optional<String> obstacle = reasonToWait(site.get(), container.get());
            return obstacle.isPresent() ? new Answer.Wait(obstacle.get()) : askSecondary(ref, versions, read);
        } catch (IOException e) {
            return new Answer.Wait("site " + name + " does not answer: " + e.getMessage());
        } catch (ObjectStoreException e) {
            return new Answer.Wait("bucket " + container.get().name() + " cannot be read: " + e.getMessage());
        }
    }

    private Optional<String> reasonToWait(Site site, ContainerEntry container) throws ObjectStoreException {
        if (site.role() != Role.WRITES) {
            return Optional.of("site " + site.name() + " is the primary now, so its copies may change");
        }
        if (buckets.isReplicated(site, container)) {
            return Optional.of("bucket " + container.name() + " is still replicated to site " + site.name()
                    + ", which would delete its copy too; end that with: spillway site replicate --end "
                    + container.name());
        }
        return roles.isPeerReachable() ? Optional.empty() : Optional.of("site " + site.name() + " does not answer");
    }

    private Answer askSecondary(ContainerRef container, List<Generation> versions, long read)
            throws IOException, ObjectStoreException {
        List<Optional<CopyClaim>> claims = new ArrayList<>();
        for (Generation version : versions) {
            // A delete marker has nothing that could be lost.
            claims.add(directory.findDeleteMarker(container, version.key(), Optional.of(version.version())).isPresent()
                    ? Optional.empty()
                    : Optional.of(new CopyClaim(version, directory.findIncludingExpired(container, version.key(),
                            version.version())
                            .map(ObjectVersion::modified).orElse(Instant.EPOCH))));
        }
        List<CopyClaim> asked = claims.stream().flatMap(Optional::stream).toList();
        if (!(link.send(new Message.VerifySiteReplicas(container, asked,
                read)) instanceof Message.SiteReplicaVerdicts(List<Copy> found, long more))) {
            return new Answer.Wait("the other site does not know yet that the bucket is no longer replicated");
        }
        List<Copy> copies = new ArrayList<>();
        int next = 0;
        for (Optional<CopyClaim> claim : claims) {
            if (claim.isPresent() && next == found.size()) {
                break;
            }
            copies.add(claim.isPresent() ? found.get(next++) : Copy.WHOLE);
        }
        return new Answer.Checked(ChangeSender.FOLLOWER, copies, more);
    }

    /** Runs at the secondary: verifies replicas in order for a few seconds, resuming the first at its last offset. */
    Message.Response verifyReplicas(Message.VerifySiteReplicas asked) throws ObjectStoreException {
        Optional<ContainerEntry> container = directory.findContainer(asked.container());
        if (container.isEmpty()) {
            return new Message.SiteReplicaVerdicts(asked.versions().stream().map(_ -> Copy.MISSING).toList(), 0);
        }
        if (!directory.stream().isReplicaRetained(asked.container(), ChangeSender.FOLLOWER)) {
            return new Message.Failed("the bucket may still receive replicated changes");
        }
        long end = System.nanoTime() + MAX_READ_TIME_PER_CALL.toNanos();
        List<Copy> copies = new ArrayList<>();
        AlarmSubject subject = AlarmKind.REPLICA_DAMAGED.of(container.get().name());
        boolean damaged = false;
        long read = asked.read();
        for (CopyClaim claim : asked.versions()) {
            if (!copies.isEmpty() && System.nanoTime() - end > 0) {
                break;
            }
            Copy copy = replicaState(asked.container(), claim);
            if (copy == Copy.WHOLE) {
                try {
                    read = read(container.get().name(), claim.version(), read, end);
                    if (read < claim.version().length()) {
                        return new Message.SiteReplicaVerdicts(copies, read);
                    }
                } catch (IOException | ObjectStoreException e) {
                    copy = Copy.UNREADABLE;
                    damaged = true;
                    siteContext.alarms().raise(subject, claim.version().key() + " cannot be read completely here ("
                            + e.getMessage()
                            + "), so the other site does not delete its own. To keep the object there, upload it"
                            + " there again");
                }
            }
            copies.add(copy);
            read = 0;
        }
        if (!damaged && copies.contains(Copy.WHOLE)) {
            siteContext.alarms().clear(subject);
        }
        return new Message.SiteReplicaVerdicts(copies, 0);
    }

    private Copy replicaState(ContainerRef container, CopyClaim claim) throws ObjectStoreException {
        Generation wanted = claim.version();
        Optional<ObjectVersion> found = directory.findVersionById(container, wanted.key(), wanted.version()).filter(
                version -> version.head().size() == wanted.length() && version.digest().equals(wanted.digest()));
        if (found.isEmpty()) {
            return Copy.MISSING;
        }
        if (directory.metachunks(container, wanted.version(), 0, 1).stream()
                .anyMatch(metachunk -> metachunk.location() instanceof Location.Remote)) {
            return Copy.IN_TARGET;
        }
        return found.get().modified().equals(claim.modified()) ? Copy.WHOLE : Copy.CHANGED;
    }

    /**
     * Reads a version, verifying each block's checksum, and returns the offset reached. The digest has already shown
     * that the checksums match the peer's.
     */
    private long read(ContainerName bucket, Generation version, long from, long end)
            throws IOException, ObjectStoreException {
        long at = from;
        if (at < version.length()) {
            RequestContext context = new RequestContext(new Principal.SystemPrincipal("site"), "site", Instant.MAX);
            try (ObjectContent content = siteContext.reader().get(context,
                    new ObjectRef(bucket, version.key(), Optional.of(version.version())))) {
                siteContext.requireKey(context, content.stat());
                // Authentication tags make the stored data longer than the version. The call that passes that length
                // reads to the end.
                content.select(new ByteRange(at, Envelope.storedSize(content.stat()) - at));
                ByteBuffer buffer = ByteBuffer.allocate(ObjectContent.PREFERRED_BUFFER);
                int count = content.read(buffer);
                while (count >= 0) {
                    at += count;
                    if (at < version.length() && System.nanoTime() - end > 0) {
                        return at;
                    }
                    count = content.read(buffer.clear());
                }
            }
            if (at < version.length()) {
                throw new IOException("the object is truncated");
            }
        }
        return at;
    }
}
