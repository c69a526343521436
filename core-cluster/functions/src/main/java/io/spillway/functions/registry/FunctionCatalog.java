package io.spillway.functions.registry;

import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.FunctionRows;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.Deployments;
import io.spillway.functions.api.FunctionException;
import io.spillway.functions.api.FunctionId;
import io.spillway.functions.api.Trigger;

/** The deployed functions and quotas, in memory. The first reader after a change loads them again, so nothing polls. */
public final class FunctionCatalog implements Deployments {
    static final String CURRENT = "current/";
    /** Repeats the current version, so that a function survives damage to either row. */
    static final String VERSIONS = "versions/";
    static final String QUOTA = "quota";

    private final FunctionRows rows;
    private Consumer<List<Deployment>> listener = _ -> {};
    private volatile Snapshot snapshot = new Snapshot(new Records(new Object(), Map.of(), Map.of(), Map.of()),
            new Object(), List.of());

    private record Records(Object stamp, Map<FunctionId, FunctionVersion> functions,
            Map<FunctionId, List<Trigger>> triggers, Map<AccountName, FunctionQuota> quotas) {}

    private record Snapshot(Records records, Object bucketStamp, List<Deployment> deployments) {}

    public FunctionCatalog(FunctionRows rows) {
        this.rows = rows;
        var _ = reload();
    }

    /** Sets the listener, which gets the deployments now and after each reload. It must not block. */
    public synchronized void onReload(Consumer<List<Deployment>> listener) {
        this.listener = listener;
        listener.accept(snapshot.deployments);
    }

    /** Omits triggers on buckets that the account no longer owns, since another account may take their names. */
    @Override
    public List<Deployment> current() {
        return snapshot().deployments;
    }

    @Override
    public byte[] module(Deployment function) throws ObjectStoreException {
        return new ModuleStore(rows).read(function.id(), function.sha256());
    }

    @Override
    public List<Trigger> declaredTriggers(Deployment function) {
        return snapshot().records.triggers.getOrDefault(function.id(), List.of());
    }

    /** The current version of each function, by account and name. */
    public Map<FunctionId, FunctionVersion> functions() {
        return snapshot().records.functions;
    }

    /** Returns the versions newest first, or none if the function is missing or unreadable. */
    public List<FunctionVersion> versions(FunctionId id) {
        return Json.read(rows, id.account() + "/" + VERSIONS + id.name(), Json.VERSIONS).map(Arrays::asList)
                .orElseGet(() -> readCurrent(id).stream().toList());
    }

    public FunctionQuota quota(AccountName account) {
        return snapshot().records.quotas.getOrDefault(account, FunctionQuota.DEFAULT);
    }

    private Snapshot snapshot() {
        Snapshot known = snapshot;
        return isFresh(known) ? known : reload();
    }

    private boolean isFresh(Snapshot known) {
        return known.records.stamp.equals(rows.changeStamp())
                && (known.deployments.isEmpty() || known.bucketStamp.equals(rows.bucketStamp()));
    }

    private synchronized Snapshot reload() {
        Snapshot old = snapshot;
        if (!isFresh(old)) {
            Object bucketStamp = rows.bucketStamp();
            Records records = old.records.stamp.equals(rows.changeStamp()) ? old.records : load();
            Map<AccountName, List<ContainerName>> buckets = new HashMap<>();
            List<Deployment> deployments = records.functions.entrySet().stream()
                    .map(function -> function.getValue().deployment(function.getKey(),
                            triggers(function.getValue(), records.triggers.getOrDefault(function.getKey(), List.of()),
                                    buckets.computeIfAbsent(function.getKey().account(), rows::buckets))))
                    .toList();
            snapshot = new Snapshot(records, bucketStamp,
                    deployments.equals(old.deployments) ? old.deployments : deployments);
            listener.accept(deployments);
        }
        return snapshot;
    }

    private Records load() {
        Object stamp = rows.changeStamp();
        Map<FunctionId, FunctionVersion> functions = new LinkedHashMap<>();
        Map<AccountName, FunctionQuota> quotas = new HashMap<>();
        Set<FunctionId> seen = new HashSet<>();
        for (String name : rows.names("")) {
            String[] parts = name.split("/", 2);
            var account = new AccountName(parts[0]);
            if (parts[1].equals(QUOTA)) {
                Json.read(rows, name, Json.QUOTA).ifPresent(quota -> quotas.put(account, quota));
            } else if (parts[1].startsWith(CURRENT) || parts[1].startsWith(VERSIONS)) {
                var id = new FunctionId(account, parts[1].split("/", 2)[1]);
                // A single unreadable row is no function: its name is what was damaged.
                if (seen.add(id)) {
                    readCurrent(id).or(() -> versions(id).stream().findFirst())
                            .ifPresent(version -> functions.put(id, version));
                } else if (!functions.containsKey(id) && rows.names(name).contains(name)) {
                    // It is unreadable, and was not removed meanwhile.
                    functions.put(id, FunctionVersion.DAMAGED);
                }
            }
        }
        Map<FunctionId, List<Trigger>> triggers = new HashMap<>();
        functions.replaceAll((id, version) -> {
            try {
                triggers.put(id, version.settings().triggers(id.account().namespace()));
                return version;
            } catch (FunctionException _) {
                // A later release wrote this version. Other accounts' functions must keep working.
                return FunctionVersion.DAMAGED;
            }
        });
        return new Records(stamp, Collections.unmodifiableMap(functions), triggers, quotas);
    }

    private Optional<FunctionVersion> readCurrent(FunctionId id) {
        return Json.read(rows, id.account() + "/" + CURRENT + id.name(), Json.CURRENT);
    }

    private static List<Trigger> triggers(FunctionVersion version, List<Trigger> declared, List<ContainerName> owned) {
        if (version.equals(FunctionVersion.DAMAGED)) {
            // The function may have redacted or validated any of the account's buckets, so all fail closed.
            return owned.stream().flatMap(
                    bucket -> Stream.<Trigger>of(new Trigger.Get(bucket, "", ""), new Trigger.Put(bucket, "", "")))
                    .toList();
        }
        return declared.stream().filter(trigger -> FunctionSettings.bucket(trigger).map(owned::contains).orElse(true))
                .toList();
    }

}
