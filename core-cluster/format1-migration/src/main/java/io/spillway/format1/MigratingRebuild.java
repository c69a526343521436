package io.spillway.format1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.BiConsumer;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.restore.DirectoryRebuild;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.container.restore.ContainerImport;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.VolumeFailedException;

/**
 * Lets a restore take backups of format 1: each downloaded copy is migrated before the rebuild sees it. Others pass
 * unchanged.
 */
public final class MigratingRebuild implements DirectoryRebuild {
    private final DirectoryRebuild rebuild;
    private final ClusterId site;
    private final InstantSource clock;

    public MigratingRebuild(DirectoryRebuild rebuild, ClusterId site, InstantSource clock) {
        this.rebuild = rebuild;
        this.site = site;
        this.clock = clock;
    }

    @Override
    public void addNamespaceBackup(Path copy) throws UnusableBackupException, IOException {
        migrate(copy, Format1File.NAMESPACE, (old, file) -> NamespaceReader.importTo(file, old, clock.instant()));
        rebuild.addNamespaceBackup(copy);
    }

    @Override
    public void addContainerBackup(ContainerRef container, Path copy, RemoteObject backup, Instant made)
            throws UnusableBackupException, IOException {
        migrate(copy, Format1File.CONTAINER, (old, file) -> ContainerReader.importTo(file, ContainerImport.Use.BACKUP,
                old, container, site, clock.instant()));
        rebuild.addContainerBackup(container, copy, backup, made);
    }

    private static void migrate(Path copy, Format1File kind, BiConsumer<Database, Path> reader)
            throws UnusableBackupException, IOException {
        if (!Format1File.hasFormat1Header(copy)) {
            return;
        }
        Path migrated = copy.resolveSibling(copy.getFileName() + ".migrated");
        try (Database old = kind.open(copy)) {
            reader.accept(old, migrated);
        } catch (DamagedFileException | UncheckedIOException | IllegalArgumentException e) {
            throw new UnusableBackupException(String.valueOf(e.getMessage()), e);
        } catch (VolumeFailedException e) {
            throw new IOException(e.getMessage(), e);
        }
        Database.deleteWithCompanions(copy);
        Files.move(migrated, copy);
    }

    @Override
    public void keepOnly(Set<ContainerName> buckets) {
        rebuild.keepOnly(buckets);
    }

    @Override
    public Set<ContainerRef> findContainers(Set<ContainerName> buckets) {
        return rebuild.findContainers(buckets);
    }

    @Override
    public SortedSet<ContainerName> bucketNames() {
        return rebuild.bucketNames();
    }

    @Override
    public boolean mayFillInline(ContainerRef container, String fingerprint, long sequence, Instant createdAt) {
        return rebuild.mayFillInline(container, fingerprint, sequence, createdAt);
    }

    @Override
    public void fillInline(ContainerRef container, Path copy) throws UnusableBackupException, IOException {
        if (!Format1File.hasFormat1Header(copy)) {
            rebuild.fillInline(container, copy);
        }
    }

    @Override
    public Set<ContainerRef> findDeferrable(String target, String fingerprint) {
        return rebuild.findDeferrable(target, fingerprint);
    }

    @Override
    public void defer(Set<ContainerRef> containers) {
        rebuild.defer(containers);
    }

    @Override
    public FormerOwner formerOwner(ClusterId cluster) {
        return rebuild.formerOwner(cluster);
    }

    @Override
    public void merge(Path full, Path increment) throws UnusableBackupException, IOException {
        rebuild.merge(full, increment);
    }

    @Override
    public RebuildResult assemble(long newestTerm, LostObjectListener lost) throws IOException {
        return rebuild.assemble(newestTerm, lost);
    }

    @Override
    public void discard() throws IOException {
        rebuild.discard();
    }

    @Override
    public void publish() throws IOException {
        rebuild.publish();
    }
}
