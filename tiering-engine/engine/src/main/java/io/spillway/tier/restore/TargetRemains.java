package io.spillway.tier.restore;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.restore.RemoteRemains;
import io.spillway.cluster.api.restore.RemoteRemains.Packed;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.backup.BackupKeys;
import io.spillway.tier.backup.StoredBackups;
import io.spillway.tier.pack.MalformedPackException;
import io.spillway.tier.pack.PackBytes;
import io.spillway.tier.pack.PackIdentity;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.pack.PackName;
import io.spillway.tier.pack.PackReader;
import io.spillway.tier.targets.RemotePack;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;

/** Searches all targets for the backups and packs of a bucket whose metadata is lost. */
public record TargetRemains(Targets targets, ClusterId cluster, RemoteRemains.Bucket bucket,
        RemoteRemains.Problems problems)
        implements
            RemoteRemains {
    /** A pack is named by the day on which its upload began, and may be committed days later. */
    private static final Duration UPLOAD_MARGIN = Duration.ofDays(7);

    private interface TargetWork {
        void runOn(Target target) throws CloudException, IOException;
    }

    private void forEachTarget(TargetWork work) throws IOException {
        for (String name : targets.names()) {
            // Targets of the default namespace back up all namespaces.
            if (!NamespaceName.DEFAULT.contains(name) && !bucket.name().namespace().contains(name)) {
                continue;
            }
            Optional<Target> target = targets.find(name);
            try {
                if (target.isPresent()) {
                    target.get().ownership().verify();
                    work.runOn(target.get());
                } else if (targets.findReadOnly(name).isEmpty()) {
                    problems.unreachable("target " + name + " cannot be opened");
                }
            } catch (CloudException e) {
                problems.unreachable("target " + name + " fails: " + e.getMessage());
            }
        }
    }

    private List<StoredBackups.Entry> backups(Target target) throws CloudException {
        return StoredBackups.list(target.store(), BackupKeys.folder(cluster, bucket.ref())).all();
    }

    @Override
    public Optional<Instant> fetchBackup(Path scratch, BackupFiles files) throws IOException {
        NavigableSet<Instant> taken = new TreeSet<>();
        forEachTarget(target -> {
            List<StoredBackups.Entry> backups = backups(target);
            if (backups.isEmpty()
                    || (taken.ceiling(backups.getFirst().name().createdAt()) != null && !files.lacksInline())) {
                return;
            }
            var reader = new BackupReader(target, scratch,
                    target.keys().keyForAccount(bucket.account()).isPresent()
                            ? Restore.PlainBackups.REFUSED
                            : Restore.PlainBackups.TRUSTED,
                    files::merge,
                    unusable -> problems.skipped("backup " + unusable.key() + " is unusable: " + unusable.reason()));
            try {
                var _ = reader.readNewestUsable(backups, (file, _, made) -> {
                    if (taken.ceiling(made) == null) {
                        files.acceptBackup(file);
                        taken.add(made);
                    } else {
                        files.fillInline(file);
                    }
                });
            } catch (RestoreException _) {
                problems.unreachable("the backup in target " + target.name()
                        + " is not encrypted and could be forged; to trust it, turn the target's encryption"
                        + " off meanwhile");
            }
        });
        return taken.reversed().stream().findFirst();
    }

    @Override
    public void scanPacks(Instant since, Consumer<Packed> found) throws IOException {
        forEachTarget(target -> forEachPack(target, since, (stored, bytes) -> {
            RemoteObject pack = target.toRemoteObject(target.store().recorded(stored.ref().ref()), stored.length(),
                    "00000000");
            for (PackLayout.Entry entry : PackReader.open(bytes).entries()) {
                PackIdentity is = entry.identity();
                found.accept(new Packed(is.key(), is.version(), is.metachunk(), is.length(), is.blocksDigest(),
                        pack, entry.dataOffset(), is.stored()));
            }
        }));
    }

    private interface PackWork {
        void accept(Listing.Stored stored, PackBytes bytes) throws CloudException, IOException;
    }

    private void forEachPack(Target target, Instant since, PackWork work) throws CloudException, IOException {
        String firstDay = LocalDate.ofInstant(since.minus(UPLOAD_MARGIN), ZoneOffset.UTC).toString().replace('-', '/');
        Optional<ListCursor> at = Optional.of(ListCursor.START);
        while (at.isPresent()) {
            Listing page = target.store().list(cluster + "/", at.get(), CloudRemover.MAX_DELETES);
            for (Listing.Item item : page.items()) {
                if (Thread.currentThread().isInterrupted()) {
                    throw new InterruptedIOException("this node is stopping");
                }
                if (item instanceof Listing.Stored stored && PackName.of(stored.key()).filter(
                        name -> name.day().compareTo(firstDay) >= 0
                                && name.keyId().filter(target.keys()::isDestroyed).isEmpty())
                        .isPresent()) {
                    visitIfInBucket(target, stored, work);
                }
            }
            at = page.next();
        }
    }

    private void visitIfInBucket(Target target, Listing.Stored stored, PackWork work) throws CloudException {
        try {
            PackBytes bytes = new RemotePack(target, stored.ref(), stored.length());
            PackIdentity first = PackReader.firstIdentity(bytes);
            if (first.account().equals(bucket.account()) && first.container().equals(bucket.name())
                    && !(first.version().writtenAt().isBefore(bucket.created())
                            && stored.modified().isBefore(bucket.created()))) {
                work.accept(stored, bytes);
            }
        } catch (CloudException | IOException e) {
            if (unwrapCause(e) instanceof CloudException.Unavailable away) {
                throw away;
            }
            if (!(unwrapCause(e) instanceof CloudException.NotFound)) {
                problems.skipped("pack " + stored.key() + " in target " + target.name() + " may be this bucket's: "
                        + e.getMessage());
            }
        }
    }

    private static Throwable unwrapCause(Exception failure) {
        return failure instanceof IOException && failure.getCause() instanceof CloudException cause ? cause : failure;
    }

    @Override
    public void read(Packed packed, OutputStream out) throws ObjectStoreException {
        String where = "target " + packed.pack().target() + ": ";
        try {
            Target target = targets.find(packed.pack().target())
                    .orElseThrow(() -> new IOException("it cannot be opened"));
            var identity = new PackIdentity(cluster, bucket.account(), bucket.name(), packed.key(), packed.version(),
                    packed.index(),
                    packed.index() + 1, packed.length(), packed.digest(), packed.stored());
            PackReader.copy(new RemotePack(target, target.exactRef(packed.pack()), packed.pack().length()),
                    new PackLayout.Entry(identity, 0, packed.offset(), 0), out);
        } catch (CloudException | IOException e) {
            throw e instanceof MalformedPackException || unwrapCause(e) instanceof CloudException.Corrupt
                    ? new ObjectStoreException.Damaged(where + e.getMessage(), e)
                    : new ObjectStoreException.Unavailable(where + e.getMessage(), Duration.ofMinutes(1), e);
        }
    }

    @Override
    public void remove(List<RemoteObject> objects) throws IOException {
        forEachTarget(target -> delete(target,
                objects.stream().flatMap(object -> target.resolve(object).stream()).map(target::exactRef).toList()));
    }

    @Override
    public void removePacksAndBackups() throws IOException {
        forEachTarget(target -> forEachPack(target, bucket.created(), (stored, _) -> delete(target,
                List.of(stored.ref()))));
        forEachTarget(target -> delete(target, backups(target).stream().map(StoredBackups.Entry::ref).toList()));
    }

    private void delete(Target target, List<ExactRef> refs) throws CloudException {
        for (List<ExactRef> some : refs.stream().gather(Gatherers.windowFixed(CloudRemover.MAX_DELETES)).toList()) {
            for (Removal removal : target.store().delete(some)) {
                if (removal instanceof Removal.Failed(ExactRef ref, CloudException reason)) {
                    problems.skipped(ref.key() + " stays in target " + target.name() + ": " + reason.getMessage());
                }
            }
        }
    }
}
