package io.spillway.cluster.directory.namespace;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.Namespace;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.restore.DirectoryRebuild.UnusableBackupException;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.NamespaceCommand.Count;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.SealedTarget;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares a backup of {@code directory.db}, or an empty file, for a new Raft log. Everything up to {@link #commit} is
 * one transaction.
 */
public final class NamespaceRestore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NamespaceRestore.class);

    /** No bucket name is expected to be reused more often than this. */
    private static final long MAX_INCARNATIONS = 1_000_000;

    /** How often a name may have been given to a new bucket since the namespace's last backup. */
    private static final int UNLISTED_INCARNATIONS = 2;

    private final Database file;

    private NamespaceRestore(Database file) {
        this.file = file;
        file.update("BEGIN IMMEDIATE");
    }

    /** Runs an integrity check on a backup. */
    public static void verifyBackup(Path copy) throws UnusableBackupException {
        try (Database file = Database.open(copy, NamespaceSchema.FORMAT)) {
            file.requireIntegrity();
            if (file.queryFirst("SELECT term FROM namespace", row -> row.number(1)).isEmpty()) {
                throw new UnusableBackupException("its header row is missing");
            }
        } catch (DamagedFileException e) {
            throw new UnusableBackupException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Opens a backup for exclusive use, or creates an empty file if there is none. */
    public static NamespaceRestore open(Path path) {
        if (!Files.exists(path)) {
            Database.create(path, NamespaceSchema.FORMAT, _ -> {});
        }
        return new NamespaceRestore(Database.openMigrated(path, NamespaceSchema.FORMAT));
    }

    /** Raises the level to that of a container's file, whose backup may be newer than the namespace's. */
    public void raiseLevel(FormatLevel level) {
        NamespaceSchema.FORMAT.migrate(file, level);
    }

    public FormatLevel level() {
        return NamespaceSchema.FORMAT.levelOf(file);
    }

    public List<ContainerEntry> entries() {
        return NamespaceRows.listAllContainers(file);
    }

    /** Returns how many containers of the account have had this name, according to this file. */
    public long lastIncarnation(AccountName account, ContainerName name) {
        return file.queryFirst("SELECT last FROM incarnation WHERE account=? AND name=?", row -> row.number(1),
                account.value(), name.value()).orElse(0L);
    }

    /**
     * Searches for the incarnation number that hashes to a reference. Returns empty if the reference belongs to another
     * name.
     */
    public static Optional<Long> incarnationOf(ContainerRef ref, AccountName account, ContainerName name) {
        for (long incarnation = 1; incarnation <= MAX_INCARNATIONS; incarnation++) {
            if (NamespaceCommands.deriveContainerRef(account, name, incarnation).equals(ref)) {
                return Optional.of(incarnation);
            }
        }
        return Optional.empty();
    }

    /** Returns the references that the next buckets of this name would get, in any account. */
    public List<ContainerRef> nextContainers(ContainerName name) {
        return Stream.concat(Stream.of(AccountName.DEFAULT),
                file.queryAll("SELECT name FROM account", row -> new AccountName(row.text(1))).stream()).distinct()
                .flatMap(account -> LongStream.rangeClosed(1, UNLISTED_INCARNATIONS).mapToObj(
                        step -> NamespaceCommands.deriveContainerRef(account, name,
                                lastIncarnation(account, name) + step)))
                .toList();
    }

    /** Adds a container that the backup does not list. */
    public void add(ContainerEntry entry) {
        NamespaceName namespace = entry.name().namespace();
        if (!NamespaceTable.exists(file, namespace)) {
            LOG.warn("The backup lacks the settings of namespace {}; set them with: spillway namespace create",
                    namespace);
            NamespaceTable.put(file,
                    new Namespace(namespace, "us-east-1", Optional.empty(), Optional.empty(), List.of()));
        }
        NamespaceCommands.addAccount(file, entry.account());
        NamespaceRows.insert(file, entry);
        file.update("INSERT OR REPLACE INTO incarnation VALUES (?,?,?)", entry.account().value(),
                entry.name().value(), Math.max(entry.incarnation(), lastIncarnation(entry.account(), entry.name())));
    }

    public void pauseLifecycle(ContainerEntry bucket, Instant since) {
        file.update("INSERT OR IGNORE INTO lifecycle_pause VALUES ('',?,?)", bucket.ref().value(),
                since.toEpochMilli());
    }

    /** Frees the name of a container that is to drain. */
    public void markDraining(ContainerRef container) {
        NamespaceRows.byRef(file, container)
                .ifPresent(entry -> NamespaceRows.updateState(file, entry, ContainerEntry.State.DRAINING));
    }

    /** Removes the entry of a container whose file no longer exists. */
    public void remove(ContainerRef container) {
        file.update("DELETE FROM meta1 WHERE ref=?", container.value());
    }

    /** Deletes all usage counts, so that they can be rebuilt. */
    public void clearUsage() {
        file.update("DELETE FROM usage");
    }

    /** Stores one container's usage. */
    public void storeUsage(Count count) {
        NamespaceCommands.addAccount(file, count.account());
        NamespaceRows.storeUsage(file, count);
    }

    public List<NamespaceFile.SealedKey> keys() {
        return NamespaceRows.listAccessKeys(file, damage -> LOG.error("{}", damage.getMessage()));
    }

    public List<SealedTarget> targets() {
        return RegistryRows.targets(file);
    }

    /** Removes what only the lost master key opens, except what has to stay so that access stays closed. */
    public RebuildResult.Dropped dropSecrets() {
        SortedMap<String, Map<String, String>> settings = new TreeMap<>();
        targets().stream().filter(target -> !target.credentials().isEmpty())
                .forEach(target -> settings.put(target.name(), target.settings()));
        var dropped = new RebuildResult.Dropped(keys().stream().map(NamespaceFile.SealedKey::id).toList(), settings,
                StateKind.where(kind -> kind.isSealed() && CataloguedRows.hasRowsOf(file, kind)));
        var pairings = NamespaceTable.listSitePairings(file);
        dropped.kinds().stream().filter(kind -> kind.restore() != StateKind.Restore.RESTORED_CLOSED)
                .forEach(kind -> CataloguedRows.delete(file, kind));
        pairings.forEach((namespace, site) -> NamespaceCommands.apply(file,
                NamespaceCommand.forSitePairing(namespace, Optional.of(site.restoredWithoutSecret())), 0));
        return dropped;
    }

    /** Removes all credentials but those of targets, and all that would start work or call out. */
    public void dropAccessAndWork() {
        Stream.of(StateKind.ACCESS_KEYS, StateKind.IDENTITIES, StateKind.ADMIN_KEYS, StateKind.FUNCTIONS,
                StateKind.FUNCTION_MODULES, StateKind.POLICIES, StateKind.WEBHOOKS, StateKind.ALERT_CHANNELS,
                StateKind.PAIRING, StateKind.NAMESPACE_PAIRINGS, StateKind.RECALLS, StateKind.TRANSFERS,
                StateKind.TRANSFER_FINDINGS, StateKind.TRANSFER_CREDENTIALS, StateKind.SHARE_CREDENTIALS,
                StateKind.CHECKPOINTS,
                StateKind.REQUESTED_WORK, StateKind.PROTECTION, StateKind.ROLLBACKS)
                .forEach(kind -> CataloguedRows.delete(file, kind));
    }

    /** Blocks writes in paired namespaces, because the peer site may be ahead of the backup. */
    public void fence() {
        NamespaceTable.listSitePairings(file).forEach((namespace, site) -> NamespaceCommands.apply(file,
                NamespaceCommand.forSitePairing(namespace, Optional.of(site.withRole(SealedSite.Role.RESTORED))), 0));
    }

    /** Resets the log position and commits. The next term will exceed both the given one and the file's own. */
    public void commit(long term) {
        StateKind.where(kind -> kind.restore() == StateKind.Restore.RESET)
                .forEach(kind -> CataloguedRows.delete(file, kind));
        file.update("UPDATE namespace SET applied_term=?, applied_index=?, term=max(term,?)",
                LogPosition.START.term(), LogPosition.START.index(), term);
        file.update("COMMIT");
    }

    @Override
    public void close() {
        file.close();
    }
}
