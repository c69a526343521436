package io.spillway.cluster.account;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.FunctionRows;
import io.spillway.cluster.api.state.SecretStore;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.NamespaceCommand.ChangeFunctions;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.cluster.directory.sqlite.DamagedRowException;
import io.spillway.keys.MasterKey;

/** The rows of functions in the directory. Records are sealed, since their environment may hold secrets. */
public final class SealedFunctions implements FunctionRows, SecretStore {
    private final RegistryDirectory directory;
    private final MasterKey master;

    public SealedFunctions(RegistryDirectory directory, MasterKey master) {
        this.directory = directory;
        this.master = master;
    }

    @Override
    public Object changeStamp() {
        return directory.functionStamp();
    }

    @Override
    public Object bucketStamp() {
        return directory.bucketStamp();
    }

    @Override
    public List<ContainerName> buckets(AccountName account) {
        return directory.containersOf(account).stream().map(ContainerEntry::name).toList();
    }

    @Override
    public List<String> names(String prefix) {
        // Damage can leave a name without a legal account.
        return directory.settingNames(ChangeFunctions.PREFIX + prefix).stream()
                .map(name -> name.substring(ChangeFunctions.PREFIX.length()))
                .filter(name -> name.contains("/") && AccountName.isLegal(name.substring(0, name.indexOf('/'))))
                .toList();
    }

    @Override
    public Optional<String> find(String name) throws ObjectStoreException.Damaged {
        String row = ChangeFunctions.PREFIX + name;
        try {
            return directory.stateStore().find(row)
                    .map(value -> SealedStateStore.open(master, row, value));
        } catch (DamagedRowException | IllegalStateException e) {
            throw new ObjectStoreException.Damaged("the row " + row + " cannot be read: " + e.getMessage());
        }
    }

    /** Returns a row's value, or empty if it is missing or damaged. The directory reports the damage. */
    public Optional<String> intact(String name) {
        try {
            return find(name);
        } catch (ObjectStoreException.Damaged _) {
            return Optional.empty();
        }
    }

    @Override
    public void awaitWritable(AccountName account) throws ObjectStoreException {
        directory.awaitCurrentSettings();
        Optional<SealedSite> primary = directory.site(account.namespace())
                .filter(site -> site.role() != SealedSite.Role.WRITES);
        if (primary.isPresent()) {
            throw ObjectStoreException.ReadOnly.secondarySite("site " + primary.get().name());
        }
    }

    @Override
    public boolean exists(AccountName account) {
        return directory.accounts().contains(account);
    }

    @Override
    public synchronized void write(AccountName account, Map<String, String> rows) throws ObjectStoreException {
        Outcome.Applied _ = directory
                .propose(new ChangeFunctions(account, seal(account, rows), /* createsAccount= */ false,
                        Optional.empty()))
                .applied();
    }

    /** Stores a row of the primary site; an empty one is removed. */
    public synchronized void applyReplicatedRow(String name, String value) throws ObjectStoreException {
        AccountName account = account(name);
        Outcome.Applied _ = directory
                .propose(new ChangeFunctions(account, seal(account, Map.of(id(name), value)), !value.isEmpty(),
                        Optional.empty()))
                .applied();
    }

    /**
     * Replaces a row that several nodes change, and creates its account. Returns false if the row has another value.
     * Below format level 27, the comparison is atomic only among the requests of this node.
     */
    public synchronized boolean swap(String name, Optional<String> expected, String value) throws ObjectStoreException {
        String row = ChangeFunctions.PREFIX + name;
        Optional<String> sealed = directory.stateStore().find(row);
        if (!sealed.map(text -> SealedStateStore.open(master, row, text)).equals(expected)) {
            return false;
        }
        Outcome outcome = directory.propose(new ChangeFunctions(account(name),
                seal(account(name), Map.of(id(name), value)), /* createsAccount= */ true,
                Optional.of(sealed.orElse(""))
                        .filter(_ -> directory.levels().has(FormatFeature.CONDITIONAL_SETTINGS))));
        if (outcome instanceof Outcome.Refused(Refusal.ConditionFailed _)) {
            return false;
        }
        Outcome.Applied _ = outcome.applied();
        return true;
    }

    @Override
    public Set<StateKind> sealedKinds() {
        return Set.of(StateKind.FUNCTIONS);
    }

    @Override
    public synchronized void reseal() throws IOException {
        try {
            for (String name : names("")) {
                Optional<String> value = isModule(name) ? Optional.empty() : intact(name);
                if (value.isPresent()) {
                    write(account(name), Map.of(id(name), value.get()));
                }
            }
        } catch (ObjectStoreException e) {
            throw new IOException("the functions cannot be re-encrypted: " + e.getMessage(), e);
        }
    }

    private Map<String, String> seal(AccountName account, Map<String, String> rows) {
        Map<String, String> sealed = new HashMap<>(rows);
        sealed.replaceAll((id, value) -> value.isEmpty()
                ? value
                : SealedStateStore.seal(master, ChangeFunctions.PREFIX + account + "/" + id, value));
        return sealed;
    }

    public static AccountName account(String name) {
        return new AccountName(name.substring(0, name.indexOf('/')));
    }

    public static boolean isModule(String name) {
        return id(name).startsWith(MODULE);
    }

    private static String id(String name) {
        return name.substring(name.indexOf('/') + 1);
    }
}
