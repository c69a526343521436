package io.spillway.appliance.wiring;

import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.micronaut.context.annotation.Factory;
import io.micronaut.http.HttpStatus;
import io.spillway.admin.AuditAnswer;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.credentials.AdminKeyFileMigration;
import io.spillway.appliance.credentials.AdminKeyRows;
import io.spillway.appliance.credentials.AdminKeys;
import io.spillway.appliance.credentials.RootCredentials;
import io.spillway.appliance.log.AuditLog;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.account.Quotas;
import io.spillway.cluster.account.RootKeys;
import io.spillway.cluster.account.RootKeys.Replacement;
import io.spillway.cluster.account.SealedAccessKeys;
import io.spillway.cluster.account.SealedStateStore;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.keys.AccountKeys;
import io.spillway.keys.MasterKey;
import io.spillway.membership.ClusterMembership;
import jakarta.inject.Singleton;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles access keys, admin keys and quotas. */
@Factory
final class AccessFactory {
    private static final Logger LOG = LoggerFactory.getLogger(AccessFactory.class);
    /** The clocks of the nodes and of a file server may differ by this much. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(2);

    private final Configuration configuration;
    private final Clock clock;
    private final SecureRandom random;
    private final DirectoryEngine directory;
    private Optional<AuditAnswer.Change> rootKeyChange = Optional.empty();

    AccessFactory(Configuration configuration, ClusterNode cluster, Clock clock, SecureRandom random) {
        this.configuration = configuration;
        this.clock = clock;
        this.random = random;
        this.directory = cluster.directory();
    }

    @Singleton
    SealedAccessKeys accessKeys(MasterKey master, NodeFactory.RootAccess root)
            throws CredentialsException, ObjectStoreException {
        SealedAccessKeys keys = SealedAccessKeys.open(directory, directory::accessKeys, master, clock,
                root.key().current().id());
        if (root.key().stored().equals(Optional.of(root.key().current())) && !wasInterrupted(root.key(), keys)) {
            registerRootKey(root.key().current(), keys);
        } else {
            replaceRootKey(root, keys.roots());
        }
        try {
            keys.roots().remember(root.key().current());
        } catch (ObjectStoreException.Unavailable e) {
            // A node may start without a quorum. The node that completes the quorum stores the ID.
            LOG.debug("The ID of the root key is not stored yet: {}", e.getMessage());
        }
        return keys;
    }

    /** A start without the file writes it before it replaces the former key, and may have been killed in between. */
    private boolean wasInterrupted(RootCredentials.RootKey root, SealedAccessKeys keys) throws CredentialsException {
        AccessKey given = root.current();
        List<String> remembered = keys.roots().listRememberedIds();
        boolean hasNewId = !remembered.isEmpty() && !remembered.contains(given.id());
        return root.fromEnvironment()
                && (keys.find(given.id()).filter(known -> !known.secret().equals(given.secret())).isPresent()
                        || (hasNewId && !wasReplaced(keys)));
    }

    /** Returns the audit entry that {@link #accessKeys} has written, before the other nodes could get it. */
    Optional<AuditAnswer.Change> rootKeyChange() {
        return rootKeyChange;
    }

    @Singleton
    AdminKeys adminKeys(NodeFactory.RootAccess root, ClusterMembership membership, MasterKey master,
            AccountKeys accountKeys, SealedStateStore stateStore) throws CredentialsException {
        RegistryDirectory registry = membership.cluster().registry();
        var migration = new AdminKeyFileMigration(configuration.node().data(), registry, stateStore);
        var adminKeys = new AdminKeys(new AdminKeyRows(registry, stateStore, migration), root.adminToken(), random,
                clock);
        membership.onHeartbeat(migration::run);
        membership.secrets().whenFilesChange(() -> {
            master.reload();
            accountKeys.reload();
            adminKeys.reload();
        });
        return adminKeys;
    }

    @Singleton
    Quotas quotas() {
        return new Quotas(directory);
    }

    /**
     * Registers the root key at every start, since a crash may have come between writing and registering it. With a
     * withdrawn key or another secret, the node serves all other keys, and {@link AccessAlarms} reports it.
     */
    private void registerRootKey(AccessKey root, SealedAccessKeys keys)
            throws CredentialsException, ObjectStoreException {
        if (keys.find(root.id()).isEmpty() && !keys.wasWithdrawn(root) && !wasReplaced(keys)) {
            keys.add(root, Optional.empty());
        }
    }

    /** The file changes last, so that the next start repeats an interrupted change, or corrects a refused one. */
    private void replaceRootKey(NodeFactory.RootAccess access, RootKeys keys)
            throws CredentialsException, ObjectStoreException {
        AccessKey root = access.key().current();
        Optional<String> formerId = access.key().stored().map(AccessKey::id);
        if (formerId.isEmpty() && !access.firstStart()) {
            // Only an operator removes the file. A restored node lacks it too, and may have an outdated environment.
            keys.allowReturn(root);
        }
        // A generated key ends no other, so clients keep their key after a restore.
        directory.awaitCurrent();
        List<String> remembered = access.key().fromEnvironment() ? keys.listRememberedIds() : List.of();
        List<String> formerIds = Stream.concat(formerId.stream(), remembered.stream()).distinct().toList();
        Replacement result = keys.replace(formerIds, root);
        if (result != Replacement.REFUSED && formerId.isPresent()) {
            RootCredentials.save(configuration.node().data(), root);
        }
        if (result != Replacement.REGISTERED) {
            boolean refused = result == Replacement.REFUSED;
            String former = formerIds.stream().filter(id -> !id.equals(root.id()))
                    .reduce((first, second) -> first + " and " + second).orElse(root.id());
            LOG.warn(refused
                    ? "The key of SPILLWAY_ROOT_ACCESS_KEY, {}, was withdrawn or replaced, and stays invalid."
                    : "SPILLWAY_ROOT_ACCESS_KEY or its secret has changed, so the former root key {} no longer works.",
                    refused ? root.id() : former);
            rootKeyChange = Optional.of(AuditLog.write("environment", "replace root key",
                    new TreeMap<>(Map.of("accessKeyId", root.id(), "former", former)),
                    (refused ? HttpStatus.CONFLICT : HttpStatus.OK).getCode(), "local"));
        }
    }

    /**
     * Earlier releases left no mark of a deleted root key. A key could be deleted only after another had replaced it, and
     * a new key is registered as soon as its file is written. So an unknown key in a file older than a root key was deleted.
     */
    private boolean wasReplaced(SealedAccessKeys keys) throws CredentialsException {
        Instant written = RootCredentials.lastWritten(configuration.node().data()).plus(CLOCK_TOLERANCE);
        return keys.list().stream()
                .filter(key -> key.account().equals(AccountName.DEFAULT) && key.rights().equals(KeyRights.ALL))
                .anyMatch(key -> key.created().isAfter(written) && key.created().isBefore(clock.instant()));
    }
}
