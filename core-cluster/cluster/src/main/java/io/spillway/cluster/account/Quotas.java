package io.spillway.cluster.account;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.account.BucketUsage;
import io.spillway.cluster.api.account.ContainerQuota;
import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.FileCommand.LimitContainer;
import io.spillway.cluster.directory.NamespaceCommand.LimitAccount;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.UpkeepCommand.CorrectUsage;
import io.spillway.cluster.directory.engine.port.UsageDirectory;

/** Reports usage and manages the quotas of accounts and buckets. */
public final class Quotas {
    private final UsageDirectory directory;

    public Quotas(UsageDirectory directory) {
        this.directory = directory;
    }

    /** An account's usage and limits. An absent limit means unlimited. */
    public record AccountQuota(AccountName account, Map<Limit, Long> usage, Map<Limit, Long> limits) {}

    /** Returns the quota and usage of every account, sorted by name. */
    public List<AccountQuota> accounts() {
        return directory.accounts().stream().map(this::account).toList();
    }

    private AccountQuota account(AccountName account) {
        return new AccountQuota(account, directory.usageByLimit(account), directory.limits(account));
    }

    /**
     * Changes an account's limits and returns the result. An empty value restores the configured default.
     *
     * @throws IllegalArgumentException if there is no such account
     */
    public AccountQuota setLimits(AccountName account, Map<Limit, Optional<Long>> changes) throws ObjectStoreException {
        if (!directory.accounts().contains(account)) {
            throw new IllegalArgumentException(
                    "there is no account " + account + "; create it with spillway key create");
        }
        for (Map.Entry<Limit, Optional<Long>> change : new EnumMap<>(changes).entrySet()) {
            Outcome.Applied _ = directory.propose(new LimitAccount(account, change.getKey(), change.getValue()))
                    .applied();
        }
        return account(account);
    }

    /** Returns each bucket's usage, about one second old, sorted by account and name. */
    public List<BucketUsage> usages() {
        return directory.usages();
    }

    /**
     * Recounts every object of every bucket, and corrects the usage counters.
     *
     * @return the corrections; empty if none was needed
     */
    public List<BucketUsage> recount() throws ObjectStoreException {
        List<BucketUsage> wrong = new ArrayList<>();
        for (BucketUsage bucket : usages()) {
            Optional<ContainerEntry> entry = directory.findContainer(bucket.bucket());
            Usage missing = entry.isPresent() ? directory.recount(entry.get().ref()) : Usage.NONE;
            if (!missing.equals(Usage.NONE)) {
                wrong.add(new BucketUsage(bucket.account(), bucket.bucket(), missing));
            } else if (entry.isPresent()) {
                // The account's copy, which includes open uploads, may be stale. An empty correction has it published
                // again.
                Outcome.Applied _ = directory.propose(new CorrectUsage(entry.get().ref(), Usage.NONE)).applied();
            }
        }
        return wrong;
    }

    /** Returns a bucket's usage and limits. */
    public ContainerQuota bucket(ContainerName name) throws ObjectStoreException {
        return directory.quota(find(name).ref());
    }

    /**
     * Sets a bucket's object or byte limit, which is enforced exactly. An empty value means unlimited.
     *
     * @throws IllegalArgumentException if another limit is named
     */
    public ContainerQuota setLimits(ContainerName name, Map<Limit, Optional<Long>> changes)
            throws ObjectStoreException {
        if (!Set.of(Limit.OBJECTS, Limit.BYTES).containsAll(changes.keySet())) {
            throw new IllegalArgumentException("a bucket quota can limit only objects and bytes");
        }
        ContainerQuota before = bucket(name);
        Outcome.Applied _ = directory.propose(
                new LimitContainer(find(name).ref(), changes.getOrDefault(Limit.OBJECTS, before.mostObjects()),
                        changes.getOrDefault(Limit.BYTES, before.mostBytes())))
                .applied();
        return bucket(name);
    }

    private ContainerEntry find(ContainerName name) throws ObjectStoreException.NoSuchContainer {
        return directory.findContainer(name).orElseThrow(() -> new ObjectStoreException.NoSuchContainer(name));
    }
}
