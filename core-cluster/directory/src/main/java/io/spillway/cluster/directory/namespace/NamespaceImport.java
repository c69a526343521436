package io.spillway.cluster.directory.namespace;

import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Consumer;

import io.spillway.cluster.api.account.AccessKeyRegister.KeyEntry;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.PolicyRecords.PolicyRecord;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.NamespaceCommand.TimePolicy;
import io.spillway.cluster.directory.SealedSecret;
import io.spillway.cluster.directory.SealedTarget;
import io.spillway.cluster.directory.sqlite.Database;

/** Bulk-loads a new {@code directory.db}, offline. Callers pass domain values and know nothing of the schema. */
public final class NamespaceImport {
    private final Database file;

    private NamespaceImport(Database file) {
        this.file = file;
    }

    /** Creates the file atomically, for a new log, without the usage of containers. */
    public static void create(Path path, Consumer<NamespaceImport> content) {
        Database.create(path, NamespaceSchema.FORMAT, file -> {

            content.accept(new NamespaceImport(file));
        });
    }

    /** Sets the time of the last operation and the last term drawn; later ones are higher. */
    public void continueAfter(Instant time, long term) {
        file.update("UPDATE namespace SET log_time=?, term=?", time.toEpochMilli(), term);
    }

    public void addAccount(AccountName account) {
        NamespaceCommands.addAccount(file, account);
    }

    /** Records how many containers have had a name, so that the next one gets a new reference. */
    public void setIncarnation(AccountName account, ContainerName name, long last) {
        file.update("INSERT INTO incarnation VALUES (?,?,?)", account.value(), name.value(), last);
    }

    public void addContainer(ContainerEntry entry) {
        NamespaceRows.insert(file, entry);
    }

    public void addAccessKey(KeyEntry key, SealedSecret secret) {
        NamespaceRows.storeKey(file, key, secret);
    }

    public void addTarget(SealedTarget target) {
        RegistryRows.put(file, target);
    }

    /** Adds a version of a policy. The version added last is in force, and paused. */
    public void addPolicy(PolicyRecord version, Instant now) {
        PolicyRows.insert(file, version);
        PolicyRows.putInForce(file, version, now.toEpochMilli());
        RegistryCommands.setPolicyTiming(file, new TimePolicy(version.policy(), PolicyRecords.Timing.imported(now)));
    }
}
