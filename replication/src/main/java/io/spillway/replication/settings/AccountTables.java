package io.spillway.replication.settings;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.account.SealedAccessKeys;
import io.spillway.cluster.account.SealedAccessKeys.SharedKey;
import io.spillway.cluster.account.SealedFunctions;
import io.spillway.cluster.account.SealedIdentities;
import io.spillway.cluster.api.account.AccessKeyRegister.KeyEntry;
import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.state.StateTable;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.cluster.directory.namespace.IdentityRows;
import io.spillway.replication.site.SiteContext;

/** The mirrored kinds: accounts and what belongs to them. Each ID is {@code ACCOUNT} or {@code ACCOUNT/NAME}. */
final class AccountTables {
    private AccountTables() {}

    static List<StateTable> of(SiteContext site) {
        RegistryDirectory directory = site.directory();
        return List.of(new Accounts(directory, site.keys()), new Limits(directory), new Keys(site.keys()),
                new Identities(directory, site.identities()),
                new FunctionRecords(site.functions()), new Modules(site.functions()));
    }

    private static AccountName account(String id) {
        return new AccountName(id.split("/", 2)[0]);
    }

    private static String nameOf(String id) {
        return id.substring(id.indexOf('/') + 1);
    }

    private static Stream<String> rows(SealedFunctions functions, NamespaceName namespace) {
        return functions.names(namespace.prefix()).stream().filter(name -> namespace.contains(account(name)));
    }

    private static Map<String, String> values(SealedFunctions functions, Stream<String> rows) {
        return rows.collect(Collectors.toMap(name -> name, name -> functions.intact(name).orElse(StateTable.DAMAGED)));
    }

    private record Accounts(RegistryDirectory directory, SealedAccessKeys keys) implements StateTable {
        @Override
        public StateKind kind() {
            return StateKind.ACCOUNTS;
        }

        @Override
        public Map<String, String> read(NamespaceName namespace) {
            return directory.accounts().stream().filter(namespace::contains)
                    .collect(Collectors.toMap(AccountName::value, _ -> ""));
        }

        @Override
        public void write(NamespaceName namespace, String id, Optional<String> value)
                throws IOException, ObjectStoreException {
            if (value.isEmpty() && (!directory.containersOf(account(id)).isEmpty()
                    || keys.list().stream().anyMatch(key -> key.account().equals(account(id))))) {
                throw new Overridden("the account still has buckets or keys at the other site");
            }
            Outcome.Applied _ = directory.propose(value.isPresent()
                    ? new NamespaceCommand.ChangeFunctions(account(id), Map.of(), /* createsAccount= */ true,
                            Optional.empty())
                    : new NamespaceCommand.RemoveAccount(account(id))).applied();
        }
    }

    private record Limits(RegistryDirectory directory) implements StateTable {
        @Override
        public StateKind kind() {
            return StateKind.QUOTAS;
        }

        @Override
        public Map<String, String> read(NamespaceName namespace) {
            Map<String, String> limits = new HashMap<>();
            directory.accounts().stream().filter(namespace::contains).forEach(account -> directory.ownLimits(account)
                    .forEach((limit, most) -> limits.put(account + "/" + limit.name(), most.toString())));
            return limits;
        }

        @Override
        public void write(NamespaceName namespace, String id, Optional<String> value) throws ObjectStoreException {
            Outcome.Applied _ = directory.propose(
                    new NamespaceCommand.LimitAccount(account(id), Limit.valueOf(nameOf(id)), value.map(Long::valueOf)))
                    .applied();
        }
    }

    /** Access keys are compared without their creation time, which differs between the sites. */
    private record Keys(SealedAccessKeys keys) implements StateTable {
        @Override
        public StateKind kind() {
            return StateKind.ACCESS_KEYS;
        }

        @Override
        public Map<String, String> read(NamespaceName namespace) {
            Map<String, String> all = new HashMap<>();
            for (SharedKey key : keys.exportKeys(namespace::contains)) {
                KeyEntry entry = key.entry();
                all.put(entry.account() + "/" + entry.id(),
                        Cbor.encodeBase64(new SharedKey(new KeyEntry(entry.id(), entry.account(), entry.rights(),
                                Instant.EPOCH,
                                entry.expires().map(end -> end.truncatedTo(ChronoUnit.MILLIS)),
                                entry.stopped().map(end -> end.truncatedTo(ChronoUnit.MILLIS))), key.secret())));
            }
            return all;
        }

        @Override
        public void write(NamespaceName namespace, String id, Optional<String> value) {
            keys.applyReplicatedKey(account(id), nameOf(id), value.map(text -> Cbor.decodeBase64(text,
                    SharedKey.class)));
        }

        @Override
        public boolean isPinned(String id) {
            return keys.isRoot(nameOf(id));
        }
    }

    private record Identities(RegistryDirectory directory, SealedIdentities identities) implements StateTable {
        @Override
        public StateKind kind() {
            return StateKind.IDENTITIES;
        }

        @Override
        public Map<String, String> read(NamespaceName namespace) {
            Map<String, String> all = new HashMap<>();
            for (AccountName account : identities.revisions().keySet().stream().filter(namespace::contains).toList()) {
                String rows = IdentityRows.documentPrefix(account);
                identities.intactDocuments(account).ifPresentOrElse(
                        documents -> documents.forEach((id, text) -> all.put(account + "/" + id, text)),
                        () -> directory.settingNames(rows)
                                .forEach(row -> all.put(account + "/" + row.substring(rows.length()), DAMAGED)));
            }
            return all;
        }

        @Override
        public void write(NamespaceName namespace, String id, Optional<String> value)
                throws IOException, ObjectStoreException {
            String revision = directory.stateStore().find(IdentityRows.REVISION_PREFIX + account(id))
                    .orElse(IdentityRows.NEW_ACCOUNT);
            if (!identities.write(account(id), revision, Map.of(nameOf(id), value.orElse("")))) {
                throw new IOException("the account's IAM entities were changed meanwhile");
            }
        }

        @Override
        public Optional<String> describe(String value) {
            return Pattern.compile("\"name\":\"([^\"]+)\"").matcher(value).results().findFirst()
                    .map(name -> "the IAM entity " + name.group(1));
        }
    }

    private record FunctionRecords(SealedFunctions functions) implements StateTable {
        @Override
        public StateKind kind() {
            return StateKind.FUNCTIONS;
        }

        @Override
        public Map<String, String> read(NamespaceName namespace) {
            return values(functions, rows(functions, namespace).filter(name -> !SealedFunctions.isModule(name)));
        }

        @Override
        public void write(NamespaceName namespace, String id, Optional<String> value) throws ObjectStoreException {
            functions.applyReplicatedRow(id, value.orElse(""));
        }
    }

    /** The name of a page determines its content. */
    private record Modules(SealedFunctions functions) implements StateTable {
        @Override
        public StateKind kind() {
            return StateKind.FUNCTION_MODULES;
        }

        @Override
        public Map<String, String> read(NamespaceName namespace) {
            return read(namespace, readComparableValues(namespace).keySet());
        }

        @Override
        public void write(NamespaceName namespace, String id, Optional<String> value) throws ObjectStoreException {
            functions.applyReplicatedRow(id, value.orElse(""));
        }

        @Override
        public Map<String, String> read(NamespaceName namespace, Set<String> ids) {
            return values(functions, ids.stream());
        }

        @Override
        public Map<String, String> readComparableValues(NamespaceName namespace) {
            return rows(functions, namespace).filter(SealedFunctions::isModule)
                    .collect(Collectors.toMap(name -> name, _ -> ""));
        }
    }
}
