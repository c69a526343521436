package io.spillway.cluster.directory.namespace;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

import io.spillway.cluster.api.account.AccessKeyRegister.KeyEntry;
import io.spillway.cluster.api.account.AccountUsage;
import io.spillway.cluster.api.account.BucketUsage;
import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.event.MissedEvent;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.Namespace;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.OpenUploads;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.SealedSecret;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.SealedTarget;
import io.spillway.cluster.directory.SealedWebhook;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.container.ContainerFiles.Damage;
import io.spillway.cluster.directory.container.transaction.OperationTable;
import io.spillway.cluster.directory.sqlite.DamagedRowException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.LoggedFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The open {@code directory.db}. */
public final class NamespaceFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NamespaceFile.class);
    /** This exceeds the number of buckets that a node serves at a time. Others are read from the file. */
    private static final int MAX_CACHED_NAMES = 4096;

    private final LoggedFile file;
    private final InstantSource clock;
    /** The damage found, keyed by message and so bounded by the number of rows. */
    private final Map<String, Damage> damages = new ConcurrentHashMap<>();
    /**
     * Caches entries by name, since every request needs one. A commit that changes a name replaces the map before it is
     * acknowledged, so a stale reader fills only the discarded map.
     */
    private volatile Map<ContainerName, ContainerEntry> containersByName = new ConcurrentHashMap<>();

    private volatile FormatLevel level;
    private volatile GroupRows groups;
    private volatile Map<NamespaceName, Namespace> namespaces;
    private volatile Object identityStamp = new Object();
    private volatile Object functionStamp = new Object();
    private volatile Object bucketStamp = new Object();
    private volatile Object settingsStamp = new Object();

    private NamespaceFile(LoggedFile file, InstantSource clock) {
        this.file = file;
        this.clock = clock;
        this.level = file.write(NamespaceSchema.FORMAT::levelOf);
        this.groups = new GroupRows(file);
        this.namespaces = file.write(database -> NamespaceTable.all(database, this::reportDamage));
    }

    /** Opens the file, or makes it in a directory that has never been used. */
    public static NamespaceFile open(Path path, boolean mayCreate, InstantSource clock) {
        if (mayCreate && !Files.exists(path)) {
            Database.create(path, NamespaceSchema.FORMAT,
                    made -> NamespaceSchema.FORMAT.migrate(made, FormatLevel.NEWEST));
        }
        return new NamespaceFile(LoggedFile.open(path, NamespaceSchema.FORMAT), clock);
    }

    public LoggedFile logged() {
        return file;
    }

    /** Replaced whenever IAM documents change, and different for each open file. */
    public Object identityStamp() {
        return identityStamp;
    }

    public GroupRows groups() {
        return groups;
    }

    /** The last entry that changed this file; -1 for none. */
    public long appliedIndex() {
        return read(database -> database.queryFirst("SELECT applied_index FROM namespace", row -> row.number(1)))
                .orElse(-1L);
    }

    public Object functionStamp() {
        return functionStamp;
    }

    public Object bucketStamp() {
        return bucketStamp;
    }

    public Object settingsStamp() {
        return settingsStamp;
    }

    /** The format level of the appliance. */
    public FormatLevel level() {
        return level;
    }

    /** Whether any entry of a log has ever been applied to this file. */
    public boolean hasApplied() {
        return appliedIndex() >= 0;
    }

    /** Writes and syncs a consistent snapshot to a new file, without blocking writers or readers. */
    public void copyTo(Path copy) {
        file.copyTo(copy, () -> true);
        Database.sync(copy);
        Database.syncFolderOf(copy);
    }

    /** The last entry of the log that a closed file has applied. */
    public static long appliedIndexOf(Path closed) {
        try (Database database = Database.open(closed, NamespaceSchema.FORMAT)) {
            return database.queryFirst("SELECT applied_index FROM namespace", row -> row.number(1)).orElseThrow();
        }
    }

    /** Applies operations of one log entry in one transaction; what was applied before is passed over. */
    public List<byte[]> apply(LogPosition position, List<Operation> operations) {
        return file.write(database -> {
            long applied = database.queryFirst("SELECT applied_index FROM namespace", row -> row.number(1))
                    .orElseThrow();
            if (applied >= position.index()) {
                return operations.stream().map(operation -> OperationTable.storedOutcome(database, operation)).toList();
            }
            List<byte[]> outcomes = database.inTransaction(() -> applyAll(database, position, operations));
            if (operations.stream().map(Operation::command).anyMatch(
                    command -> command instanceof NamespaceCommand.SwapSetting
                            || command instanceof NamespaceCommand.Forget)) {
                groups = new GroupRows(file);
            }
            if (operations.stream().anyMatch(NamespaceFile::changesNames)) {
                containersByName = new ConcurrentHashMap<>();
                bucketStamp = new Object();
            }
            if (operations.stream().map(Operation::command)
                    .anyMatch(command -> command instanceof NamespaceCommand.RemoveAccount
                            || command instanceof NamespaceCommand.ChangeFunctions change && change.changesRecords())) {
                functionStamp = new Object();
            }
            if (operations.stream().map(Operation::command)
                    .anyMatch(command -> command instanceof NamespaceCommand.ChangeIdentities
                            || command instanceof NamespaceCommand.RemoveAccount)) {
                identityStamp = new Object();
            }
            if (operations.stream()
                    .anyMatch(operation -> operation.command() instanceof NamespaceCommand.OfNamespace)) {
                namespaces = NamespaceTable.all(database, this::reportDamage);
            }
            if (operations.stream()
                    .anyMatch(operation -> NamespaceChanges.changesSettings((NamespaceCommand) operation.command()))) {
                settingsStamp = new Object();
            }
            level = NamespaceSchema.FORMAT.levelOf(database);
            file.markCommitted(position.index());
            return outcomes;
        });
    }

    private static boolean changesNames(Operation operation) {
        return switch ((NamespaceCommand) operation.command()) {
            case NamespaceCommand.SwapSetting _ -> false;
            case NamespaceCommand.OfNamespace _ -> false;
            // spotless:off
            case NamespaceCommand.ReserveName _, NamespaceCommand.AdoptContainer _, NamespaceCommand.ReclaimName _,
                    NamespaceCommand.Activate _, NamespaceCommand.BeginClosing _, NamespaceCommand.FreeName _,
                    NamespaceCommand.Forget _ ->
                true;
            case NamespaceCommand.AddAccessKey _, NamespaceCommand.RemoveAccount _, NamespaceCommand.ChangeIdentities _,
                    NamespaceCommand.ChangeFunctions _, NamespaceCommand.EndAccessKey _,
                    NamespaceCommand.SealAccessKeys _, NamespaceCommand.RemoveAccessKey _,
                    NamespaceCommand.LimitAccount _, NamespaceCommand.CountUsage _, NamespaceCommand.PutTarget _,
                    NamespaceCommand.RemoveTarget _, NamespaceCommand.RegisterPolicy _, NamespaceCommand.RemovePolicy _,
                    NamespaceCommand.TimePolicy _, NamespaceCommand.PauseLifecycles _,
                    NamespaceCommand.ResumeLifecycles _, NamespaceCommand.RecordRun _, NamespaceCommand.DrawTerm _,
                    NamespaceCommand.KeepSetting _, NamespaceCommand.RaiseLevel _, NamespaceCommand.PutWebhook _,
                    NamespaceCommand.RemoveWebhook _, NamespaceCommand.NoteMissed _, NamespaceCommand.PutSite _,
                    NamespaceCommand.RemoveSite _ ->
                false;
            // spotless:on
        };
    }

    private List<byte[]> applyAll(Database database, LogPosition position, List<Operation> operations) {
        long now = database.queryFirst("SELECT log_time FROM namespace", row -> row.number(1)).orElseThrow();
        List<byte[]> outcomes = new ArrayList<>(operations.size());
        for (Operation operation : operations) {
            long time = Math.max(now, operation.time().toEpochMilli());
            outcomes.add(OperationTable.applyOnce(database, operation, time,
                    () -> {
                        NamespaceCommand command = (NamespaceCommand) operation.command();
                        Outcome outcome = apply(database, command, time);
                        if (outcome instanceof Outcome.Applied) {
                            NamespaceChanges.append(database, command, operation.origin().orElse(Origin.APPLIANCE),
                                    time);
                        }
                        return outcome;
                    }, () -> {}));
            now = time;
        }
        OperationTable.pruneExpired(database, now, operations.size());
        database.update("UPDATE namespace SET applied_term=?, applied_index=?, log_time=?", position.term(),
                position.index(), now);
        return outcomes;
    }

    /** A damaged row refuses the commands that need it, and no others. */
    private Outcome apply(Database database, NamespaceCommand command, long now) {
        try {
            return NamespaceCommands.apply(database, command, now);
        } catch (DamagedRowException e) {
            reportDamage(e);
            return new Outcome.Refused(new Refusal.Damaged(String.valueOf(e.getMessage())));
        }
    }

    <T> T read(Function<Database, T> work) {
        try {
            return file.read(work);
        } catch (DamagedRowException e) {
            reportDamage(e);
            throw e;
        }
    }

    private void reportDamage(DamagedRowException e) {
        String message = String.valueOf(e.getMessage());
        if (damages.merge(message, new Damage(message, clock.instant(), 1), (known, _) -> known.incremented())
                .times() == 1) {
            LOG.error("{}", message);
        }
    }

    /** Returns the damaged rows found since startup. */
    public List<Damage> damages() {
        return List.copyOf(damages.values());
    }

    /** Finds the creating, active or closing container with this name. */
    public Optional<ContainerEntry> byName(ContainerName name) {
        Map<ContainerName, ContainerEntry> kept = containersByName;
        ContainerEntry known = kept.get(name);
        if (known != null) {
            return Optional.of(known);
        }
        Optional<ContainerEntry> found = read(database -> NamespaceRows.byName(database, name));
        if (kept.size() < MAX_CACHED_NAMES) {
            found.ifPresent(entry -> kept.put(name, entry));
        }
        return found;
    }

    public Optional<ContainerEntry> byRef(ContainerRef ref) {
        return read(database -> NamespaceRows.byRef(database, ref));
    }

    /** Active and closing containers of an account, by name. */
    public List<ContainerEntry> containersOf(AccountName account) {
        return read(database -> NamespaceRows.containersOf(database, this::reportDamage, account));
    }

    public List<ContainerEntry> listActiveContainers(Optional<ContainerName> after, int limit) {
        return read(database -> NamespaceRows.listActiveContainers(database, this::reportDamage,
                after.map(ContainerName::value)
                        .orElse(""),
                limit));
    }

    /** Active containers by reference. */
    public List<ContainerRef> activeRefs(Optional<ContainerRef> after, int limit) {
        return read(database -> NamespaceRows.activeRefs(database, after.map(ContainerRef::value).orElse(""),
                limit));
    }

    /** Lists the containers that are being created or deleted, ordered by reference. */
    public List<ContainerEntry> listInactiveContainers(Optional<ContainerRef> after, int limit) {
        return read(
                database -> NamespaceRows.listInactiveContainers(database, this::reportDamage,
                        after.map(ContainerRef::value)
                                .orElse(""),
                        limit));
    }

    public Optional<AccountUsage> usage(AccountName account) {
        return read(database -> AccountTotals.usage(database, account));
    }

    /** Returns an account's open uploads as last counted.  */
    public OpenUploads openUploads(AccountName account) {
        return read(database -> AccountTotals.openUploads(database, account));
    }

    /** Returns each bucket's usage as last counted. */
    public List<BucketUsage> usages() {
        return read(NamespaceRows::listBucketUsage);
    }

    public List<SealedKey> keys() {
        return read(database -> NamespaceRows.listAccessKeys(database, this::reportDamage));
    }

    public List<SealedTarget> targets() {
        return read(RegistryRows::targets);
    }

    /** The last entry of the namespace's own log. */
    public long lastChange() {
        return read(NamespaceChanges::lastPosition);
    }

    public Map<NamespaceName, Namespace> namespaces() {
        return namespaces;
    }

    /** The other site of each paired namespace. */
    public Map<NamespaceName, SealedSite> sites() {
        return read(NamespaceTable::listSitePairings);
    }

    public List<SealedWebhook> webhooks() {
        return read(RegistryRows::webhooks);
    }

    /** Returns the cluster-wide settings whose names have this prefix. */
    public Map<String, String> settings(String prefix) {
        return read(database -> RegistryRows.settings(database, prefix));
    }

    /** Lists setting names without verifying checksums, so damaged rows are included. */
    public List<String> settingNames(String prefix) {
        return read(database -> RegistryRows.settingNames(database, prefix));
    }

    /** Returns the cluster-wide setting with this name. */
    public Optional<String> setting(String name) {
        return read(database -> RegistryRows.findSetting(database, name));
    }

    /** Returns the events that a webhook missed, newest first. */
    public List<MissedEvent> missedEvents(String webhook) {
        return read(database -> RegistryRows.missedEvents(database, webhook));
    }

    /** Returns whether the file holds anything sealed with the master key. */
    public boolean holdsSecrets() {
        return read(database -> StateKind.where(StateKind::isSealed).stream()
                .anyMatch(kind -> CataloguedRows.hasRowsOf(database, kind)));
    }

    /** The limits that an account has of its own. */
    public Map<Limit, Long> limits(AccountName account) {
        return read(database -> NamespaceRows.limits(database, account));
    }

    public List<AccountName> accounts() {
        return read(database -> database.queryAll("SELECT name FROM account ORDER BY name",
                row -> new AccountName(row.text(1))));
    }

    /** An access key with its sealed secret. */
    public record SealedKey(KeyEntry entry, SealedSecret secret) {
        public String id() {
            return entry.id();
        }
    }

    @Override
    public void close() {
        file.close();
    }
}
