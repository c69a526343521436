package io.spillway.cluster.directory.namespace;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.api.account.AccessKeyRegister.KeyEntry;
import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry.State;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.NamespaceCommand.AddAccessKey;
import io.spillway.cluster.directory.NamespaceCommand.Count;
import io.spillway.cluster.directory.NamespaceCommand.PutTarget;
import io.spillway.cluster.directory.NamespaceCommand.RegisterPolicy;
import io.spillway.cluster.directory.NamespaceCommand.ReserveName;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.SealedSecret;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.topology.BucketHome;

/** How each command changes the namespace's tables. */
final class NamespaceCommands {
    private NamespaceCommands() {}

    static Outcome apply(Database file, NamespaceCommand command, long now) {
        Optional<Outcome> missing = NamespaceTable.refuseIfMissing(file, command);
        if (missing.isPresent()) {
            return missing.get();
        }
        return switch (command) {
            case NamespaceCommand.OfNamespace change -> NamespaceTable.apply(file, change);
            case ReserveName reserve -> reserveName(file, reserve, now);
            case NamespaceCommand.Activate(ContainerRef ref) -> changeState(file, ref, State.ACTIVE);
            case NamespaceCommand.BeginClosing(ContainerRef ref) -> changeState(file, ref, State.CLOSING);
            case NamespaceCommand.FreeName(ContainerRef ref) -> changeState(file, ref, State.DRAINING);
            case NamespaceCommand.Forget(ContainerRef ref) -> deleteDrained(file, ref);
            case AddAccessKey add -> addAccessKey(file, add, now);
            case NamespaceCommand.EndAccessKey(String id, Optional<Instant> end) -> endAccessKey(file, id, end);
            case NamespaceCommand.SealAccessKeys(Map<String, SealedSecret> secrets) -> replaceSecrets(file, secrets);
            case NamespaceCommand.RemoveAccessKey(String id) ->
                file.update("DELETE FROM access_key WHERE id=?", id) > 0
                        ? new Outcome.Done()
                        : new Outcome.Refused(new Refusal.NoSuchAccessKey());
            case NamespaceCommand.ChangeFunctions change -> changeFunctions(file, change);
            case NamespaceCommand.ChangeIdentities change -> IdentityRows.change(file, change);
            case NamespaceCommand.LimitAccount limit -> setLimit(file, limit);
            case NamespaceCommand.RemoveAccount(AccountName account) -> removeAccount(file, account.value());
            case NamespaceCommand.CountUsage(var counts, var seen) -> storeUsage(file, counts, seen);
            case PutTarget put -> RegistryCommands.putTarget(file, put.target());
            case NamespaceCommand.RemoveTarget(String name) -> RegistryCommands.removeTarget(file, name);
            case NamespaceCommand.PutWebhook(var webhook) -> RegistryCommands.putWebhook(file, webhook);
            case NamespaceCommand.RemoveWebhook(String name) -> RegistryCommands.removeWebhook(file, name);
            case NamespaceCommand.PutSite(var site) -> RegistryCommands.putSite(file, site);
            case NamespaceCommand.RemoveSite _ -> RegistryCommands.removeSite(file);
            case NamespaceCommand.AdoptContainer(ContainerEntry container) -> adoptContainer(file, container);
            case NamespaceCommand.ReclaimName reclaim -> reclaimName(file, reclaim);
            case NamespaceCommand.NoteMissed(String webhook, var event) -> RegistryCommands.recordMissedEvent(file,
                    webhook, event);
            case RegisterPolicy register -> RegistryCommands.registerPolicy(file, register, now);
            case NamespaceCommand.RemovePolicy(String policy) -> RegistryCommands.removePolicy(file, policy);
            case NamespaceCommand.TimePolicy time -> RegistryCommands.setPolicyTiming(file, time);
            case NamespaceCommand.PauseLifecycles(var pause) -> RegistryCommands.pauseLifecycles(file, pause);
            case NamespaceCommand.ResumeLifecycles(var pause) -> RegistryCommands.resumeLifecycles(file, pause);
            case NamespaceCommand.RecordRun(var run) -> RegistryCommands.recordRun(file, run);
            case NamespaceCommand.RaiseLevel(int level) -> {
                NamespaceSchema.FORMAT.migrate(file, FormatLevel.of(level, "the directory"));
                yield new Outcome.Done();
            }
            case NamespaceCommand.KeepSetting(String name, var value) -> RegistryCommands.putSetting(file, name, value);
            case NamespaceCommand.SwapSetting swap -> GroupRows.compareAndSwapSetting(file, swap);
            case NamespaceCommand.DrawTerm _ -> allocateTerm(file);
        };
    }

    private static Outcome reserveName(Database file, ReserveName command, long now) {
        if (NamespaceTable.findSitePairing(file, command.name().namespace())
                .filter(site -> site.role() != SealedSite.Role.WRITES)
                .isPresent()) {
            return new Outcome.Refused(new Refusal.Following());
        }
        Optional<ContainerEntry> holder = NamespaceRows.byName(file, command.name());
        if (holder.isPresent()) {
            return new Outcome.Refused(new Refusal.NameTaken(holder.get().account()));
        }
        long maxBuckets = NamespaceRows.limits(file, command.account()).getOrDefault(Limit.BUCKETS, command.most());
        if (AccountTotals.countBuckets(file, command.account()) >= maxBuckets) {
            return new Outcome.Refused(new Refusal.TooManyContainers(maxBuckets));
        }
        addAccount(file, command.account());
        long incarnation = file
                .queryFirst("SELECT last FROM incarnation WHERE account=? AND name=?", row -> row.number(1),
                        command.account().value(), command.name().value())
                .orElse(0L) + 1;
        file.update("INSERT OR REPLACE INTO incarnation VALUES (?,?,?)", command.account().value(),
                command.name().value(), incarnation);
        ContainerRef ref = deriveContainerRef(command.account(), command.name(), incarnation);
        ContainerEntry entry = new ContainerEntry(ref, command.account(), command.name(), incarnation,
                Instant.ofEpochMilli(now), command.storagePolicy(),
                command.locking() ? State.CREATING_LOCKING : State.CREATING);
        NamespaceRows.insert(file, entry);
        return new Outcome.Created(entry);
    }

    /**
     * Registers another site's container with its incarnation number, so that both sites number the name's next use
     * alike.
     */
    private static Outcome adoptContainer(Database file, ContainerEntry container) {
        Optional<ContainerEntry> known = NamespaceRows.byRef(file, container.ref());
        if (known.isPresent()) {
            return new Outcome.Created(known.get());
        }
        Optional<ContainerEntry> holder = NamespaceRows.byName(file, container.name());
        if (holder.isPresent()) {
            return new Outcome.Refused(new Refusal.NameTaken(holder.get().account()));
        }
        addAccount(file, container.account());
        file.update("""
                INSERT INTO incarnation VALUES (?,?,?)
                ON CONFLICT (account, name) DO UPDATE SET last=max(last, excluded.last)""", container.account().value(),
                container.name().value(), container.incarnation());
        ContainerEntry entry = new ContainerEntry(container.ref(), container.account(), container.name(),
                container.incarnation(), container.created(), container.storagePolicy(), State.CREATING_FOLLOWING);
        NamespaceRows.insert(file, entry);
        return new Outcome.Created(entry);
    }

    private static Outcome reclaimName(Database file, NamespaceCommand.ReclaimName command) {
        Optional<ContainerEntry> known = NamespaceRows.byRef(file, command.container())
                .filter(entry -> NamespaceTable.exists(file, entry.name().namespace()));
        if (known.isEmpty()) {
            return new Outcome.Refused(new Refusal.NoSuchContainer());
        }
        if (known.get().state() == State.DRAINING) {
            if (!command.following() && NamespaceTable.findSitePairing(file, known.get().name().namespace())
                    .filter(site -> site.role() != SealedSite.Role.WRITES).isPresent()) {
                return new Outcome.Refused(new Refusal.Following());
            }
            Optional<ContainerEntry> holder = NamespaceRows.byName(file, known.get().name());
            if (holder.isPresent()) {
                return new Outcome.Refused(new Refusal.NameTaken(holder.get().account()));
            }
            addAccount(file, known.get().account());
            NamespaceRows.updateState(file, known.get(), command.following()
                    ? State.CREATING_FOLLOWING
                    : State.CREATING);
        }
        return new Outcome.Created(known.get());
    }

    /** A bucket that is made again is another container, so that it never inherits the former one's garbage notes. */
    static ContainerRef deriveContainerRef(AccountName account, ContainerName name, long incarnation) {
        MessageDigest sha256 = Digests.sha256();
        String text = account.value() + "\0" + name.value() + "\0" + incarnation;
        return new ContainerRef(HexFormat.of().formatHex(sha256.digest(text.getBytes(StandardCharsets.UTF_8))));
    }

    private static Outcome changeState(Database file, ContainerRef ref, State next) {
        Optional<ContainerEntry> found = NamespaceRows.byRef(file, ref);
        if (found.isEmpty() || (found.get().state() != next && !isValidTransition(found.get().state(), next))) {
            return new Outcome.Refused(new Refusal.NoSuchContainer());
        }
        NamespaceRows.updateState(file, found.get(), next);
        if (next == State.DRAINING) {
            file.update("DELETE FROM usage WHERE ref=?", ref.value());
            file.update("DELETE FROM lifecycle_pause WHERE container=?", ref.value());
        }
        return new Outcome.Done();
    }

    private static boolean isValidTransition(State from, State next) {
        return switch (from) {
            case CREATING, CREATING_LOCKING, CREATING_FOLLOWING -> next == State.ACTIVE;
            case ACTIVE -> next == State.CLOSING;
            case CLOSING -> next == State.ACTIVE || next == State.DRAINING;
            case DRAINING -> false;
        };
    }

    private static Outcome deleteDrained(Database file, ContainerRef ref) {
        if (file.update("DELETE FROM meta1 WHERE ref=? AND state='DRAINING'", ref.value()) > 0) {
            file.update("DELETE FROM setting WHERE name=?", BucketHome.PREFIX + ref.value());
        }
        return new Outcome.Done();
    }

    private static Outcome addAccessKey(Database file, AddAccessKey command, long now) {
        boolean taken = file.queryFirst("SELECT 1 FROM access_key WHERE id=?", row -> true, command.id()).orElse(false);
        if (taken) {
            return new Outcome.Refused(new Refusal.AccessKeyTaken());
        }
        if (command.successorOf().isPresent()
                && endAccessKey(file, command.successorOf().get(),
                        command.predecessorEnd()) instanceof Outcome.Refused refused) {
            return refused;
        }
        addAccount(file, command.account());
        NamespaceRows.storeKey(file, new KeyEntry(command.id(), command.account(), command.rights(),
                Instant.ofEpochMilli(now), command.expires(), Optional.empty()), command.secret());
        return new Outcome.Done();
    }

    private static Outcome endAccessKey(Database file, String id, Optional<Instant> end) {
        Optional<NamespaceFile.SealedKey> found = NamespaceRows.findAccessKey(file, id);
        if (found.isEmpty()) {
            return new Outcome.Refused(new Refusal.NoSuchAccessKey());
        }
        KeyEntry key = found.get().entry();
        NamespaceRows.storeKey(file, new KeyEntry(id, key.account(), key.rights(), key.created(), key.expires(), end),
                found.get().secret());
        return new Outcome.Done();
    }

    private static Outcome replaceSecrets(Database file, Map<String, SealedSecret> secrets) {
        secrets.forEach((id, secret) -> NamespaceRows.findAccessKey(file, id)
                .ifPresent(key -> NamespaceRows.storeKey(file, key.entry(), secret)));
        return new Outcome.Done();
    }

    private static Outcome setLimit(Database file, NamespaceCommand.LimitAccount command) {
        String account = command.account().value();
        if (file.queryFirst("SELECT 1 FROM account WHERE name=?", row -> true, account).isEmpty()) {
            return new Outcome.Refused(new Refusal.NoSuchAccount());
        }
        if (command.most().isPresent()) {
            file.update("INSERT OR REPLACE INTO account_limit VALUES (?,?,?)", account, command.limit().name(),
                    command.most().get());
        } else {
            file.update("DELETE FROM account_limit WHERE account=? AND kind=?", account, command.limit().name());
        }
        return new Outcome.Done();
    }

    private static Outcome removeAccount(Database file, String account) {
        if (file.queryFirst("SELECT 1 FROM account WHERE name=?", row -> true, account).isEmpty()) {
            return new Outcome.Refused(new Refusal.NoSuchAccount());
        }
        long containers = file.queryFirst("SELECT count(*) FROM meta1 WHERE account=? AND state<>'DRAINING'",
                row -> row.number(1), account).orElse(0L);
        if (containers > 0) {
            return new Outcome.Refused(new Refusal.AccountNotEmpty(containers));
        }
        file.update("DELETE FROM access_key WHERE account=?", account);
        IdentityRows.remove(file, new AccountName(account));
        file.update("DELETE FROM setting WHERE name GLOB ?", NamespaceCommand.ChangeFunctions.PREFIX + account + "/*");
        file.update("DELETE FROM account_limit WHERE account=?", account);
        file.update("DELETE FROM lifecycle_pause WHERE account=?", account);
        file.update("DELETE FROM account WHERE name=?", account);
        return new Outcome.Done();
    }

    static void addAccount(Database file, AccountName account) {
        file.update("INSERT OR IGNORE INTO account VALUES (?)", account.value());
    }

    private static Outcome storeUsage(Database file, List<Count> counts, Optional<Long> seen) {
        if (seen.isPresent()
                && counts.stream()
                        .anyMatch(count -> file.queryFirst("SELECT 1 FROM usage WHERE ref=? AND counted_after>=?",
                                row -> row.number(1), count.container().value(), seen.get()).isPresent())) {
            return new Outcome.Refused(new Refusal.ConditionFailed());
        }
        for (Count count : counts) {
            // A draining container is empty, and must not count for a later account of the same name.
            if (NamespaceRows.byRef(file, count.container()).filter(entry -> entry.state() != State.DRAINING)
                    .isPresent()) {
                NamespaceRows.storeUsage(file, count);
                file.update("UPDATE usage SET counted_after=(SELECT applied_index FROM namespace) WHERE ref=?",
                        count.container().value());
            }
        }
        return new Outcome.Done();
    }

    private static Outcome allocateTerm(Database file) {
        file.update("UPDATE namespace SET term=term+1");
        return new Outcome.Drawn(file.queryFirst("SELECT term FROM namespace", row -> row.number(1)).orElseThrow());
    }

    private static Outcome changeFunctions(Database file, NamespaceCommand.ChangeFunctions change) {
        String prefix = NamespaceCommand.ChangeFunctions.PREFIX + change.account() + "/";
        if (change.expected().isPresent() && !change.rows().keySet().stream()
                .allMatch(
                        id -> RegistryRows.findSetting(file, prefix + id).orElse("").equals(change.expected().get()))) {
            return new Outcome.Refused(new Refusal.ConditionFailed());
        }
        if (change.createsAccount()) {
            addAccount(file, change.account());
        } else if (file.queryFirst("SELECT 1 FROM account WHERE name=?", _ -> true, change.account().value())
                .isEmpty()) {
            return new Outcome.Refused(new Refusal.NoSuchAccount());
        }
        new TreeMap<>(change.rows()).forEach((id, value) -> RegistryCommands.putSetting(file,
                prefix + id,
                Optional.of(value).filter(text -> !text.isEmpty())));
        return new Outcome.Done();
    }
}
