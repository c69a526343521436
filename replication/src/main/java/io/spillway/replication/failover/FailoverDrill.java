package io.spillway.replication.failover;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Section.Standing;
import io.spillway.cluster.directory.engine.DirectoryStream;
import io.spillway.cluster.directory.engine.SiteDirectory;
import io.spillway.replication.settings.SettingsReplica;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.BucketDrill;
import io.spillway.replication.status.DrillReport;
import io.spillway.replication.stream.ChangeSender;

/**
 * Verifies that the secondary could become primary, without interrupting replication. It writes to copies of the bucket
 * files, and checks a random sample of objects against the primary's checksums.
 */
public final class FailoverDrill {
    /**
     * Only a random sample of buckets is tested, because a file of ten million objects takes a minute. For the others,
     * the drill checks the replication state.
     */
    private static final int BUCKETS = 100;
    private static final int OBJECTS = 10;
    private static final long MOST_BYTES = 64L << 20;

    private final SiteContext members;
    private final SiteDirectory directory;
    private final SettingsReplica settings;
    private final Executor threads;
    private long number;
    private Optional<DrillReport> last = Optional.empty();

    public FailoverDrill(SiteContext members, SettingsReplica settings, Executor threads) {
        this.settings = settings;
        this.members = members;
        this.directory = members.directory();
        this.threads = threads;
    }

    /** Starts the drill with this number if it is new. Returns its report, or empty while it runs. */
    public synchronized Optional<DrillReport> of(long asked, Instant complete) {
        if (asked != number) {
            number = asked;
            last = Optional.empty();
            threads.execute(() -> end(asked, run(complete)));
        }
        return last;
    }

    private synchronized void end(long asked, DrillReport certificate) {
        if (asked == number) {
            last = Optional.of(certificate);
        }
    }

    public DrillReport run(Instant complete) {
        Instant begun = members.clock().instant();
        List<ContainerEntry> containers = new ArrayList<>(members.accounts().stream()
                .flatMap(account -> directory.containersOf(account).stream()).toList());
        Collections.shuffle(containers, members.random());
        List<BucketDrill> buckets = new ArrayList<>();
        for (ContainerEntry container : containers) {
            buckets.add(look(container, buckets.size() < BUCKETS));
        }
        buckets.sort((one, other) -> one.name().compareTo(other.name()));
        List<String> problems = settings.drill();
        return new DrillReport(begun, complete, Duration.between(begun, members.clock().instant()),
                (int) members.keys().list().stream().filter(key -> members.namespace().contains(key.account())).count(),
                buckets, Optional.of(problems),
                Optional.of(containers.stream()
                        .filter(bucket -> !members.choice().isGoverned(bucket.account(), bucket.name()))
                        .map(bucket -> bucket.name().value()).toList()));
    }

    private BucketDrill look(ContainerEntry container, boolean isTried) {
        DirectoryStream stream = directory.stream();
        List<String> problems = new ArrayList<>();
        boolean takesWrites = false;
        long read = 0;
        long bytes = 0;
        try {
            Standing standing = stream.standing(container.ref());
            if (!standing.whole() && !stream.isWriting(container.ref())) {
                problems.add("it is not fully replicated, and would be read-only");
            }
            if (standing.late() > 0) {
                problems.add(standing.late() + " objects have not arrived; spillway site status names them");
            }
            if (!stream.keepsCopy(container.ref(), ChangeSender.FOLLOWER)) {
                members.node().arriving().refusalOfWrites(container)
                        .ifPresent(why -> problems.add("it would refuse writes: " + why));
            }
            if (isTried) {
                takesWrites = !stream.keepsCopy(container.ref(), ChangeSender.FOLLOWER);
                if (takesWrites) {
                    stream.rehearse(container.ref());
                }
                for (ObjectVersion version : stream.sample(container.ref(), OBJECTS, members.random())) {
                    bytes += read(container.name(), version, problems);
                    read++;
                }
                if (problems.isEmpty()) {
                    members.targets().findUnreadable(
                            new Candidates.ContainerEntry(container.ref(), container.account(), container.name()))
                            .ifPresent(problems::add);
                }
            }
        } catch (ObjectStoreException | IOException e) {
            problems.add(String.valueOf(e.getMessage()));
        }
        return new BucketDrill(container.name().value(), takesWrites, read, bytes, problems);
    }

    /** Reads a version, verifying each block's checksum, and returns the bytes read. */
    private long read(ContainerName container, ObjectVersion version, List<String> problems) {
        if (Envelope.of(version.head().attributes()).flatMap(Envelope::builtInKeyId)
                .filter(members.targets().destroyedKeys()::contains).isPresent()) {
            return 0;
        }
        RequestContext context = new RequestContext(new Principal.SystemPrincipal("drill"), "drill", Instant.MAX);
        long length = Math.min(version.head().storedSize(), MOST_BYTES);
        try (ObjectContent content = members.reader().get(context,
                new ObjectRef(container, version.key(), Optional.of(version.version())))) {
            members.requireKey(context, content.stat());
            if (length > 0) {
                content.select(new ByteRange(0, length));
                ByteBuffer buffer = ByteBuffer.allocate(ObjectContent.PREFERRED_BUFFER);
                while (content.read(buffer.clear()) >= 0) {
                    // A checksum mismatch throws.
                }
            }
            return length;
        } catch (ObjectStoreException.NoSuchVersion | ObjectStoreException.Shredded _) {
            // It was deleted meanwhile, or destroyed on purpose.
            return 0;
        } catch (ObjectStoreException | IOException e) {
            problems.add(version.key() + " cannot be read: " + e.getMessage());
            return 0;
        }
    }
}
