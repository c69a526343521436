package io.spillway.functions.registry;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.FunctionRows;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.functions.api.FunctionException;
import io.spillway.functions.api.FunctionId;
import io.spillway.functions.api.Invocation;
import io.spillway.functions.api.Trigger;
import io.spillway.functions.runtime.ModuleCheck;
import io.spillway.functions.runtime.WasmRuntime;

/** Deploys, rolls back and removes functions. Only the leader calls it, so a lock serialises the changes. */
public final class FunctionRegistry {
    private static final int KEPT_VERSIONS = 10;
    /** Every node holds the settings of all functions in memory. */
    private static final int MAX_FUNCTIONS = 1000;
    private static final String RAISE = ", or ask an operator to raise the quota with: spillway function quota";

    private final FunctionRows rows;
    private final FunctionCatalog catalog;
    private final ModuleStore modules;
    private final WasmRuntime.Principals principals;
    private final List<String> allowedHosts;
    private final InstantSource clock;

    public FunctionRegistry(FunctionRows rows, FunctionCatalog catalog, WasmRuntime.Principals principals,
            List<String> allowedHosts, InstantSource clock) {
        this.rows = rows;
        this.catalog = catalog;
        this.modules = new ModuleStore(rows);
        this.principals = principals;
        this.allowedHosts = List.copyOf(allowedHosts);
        this.clock = clock;
    }

    /** Adds a version and makes it current. The oldest versions are dropped past the tenth, or to fit the quota. */
    public FunctionVersion deploy(FunctionId id, byte[] wasm, FunctionSettings settings)
            throws FunctionException, ObjectStoreException {
        check(id, settings);
        String sha256 = ModuleStore.sha256(wasm);
        // Compiling takes seconds, so it comes after the quotas and outside the lock.
        ModuleCheck.checkSize(wasm.length);
        var _ = withNewVersion(id, sha256, wasm.length, settings);
        ModuleCheck.check(wasm, settings.limits());
        return store(id, sha256, wasm, settings);
    }

    /** Copies an earlier version, by default the previous one, into a new version. */
    public synchronized FunctionVersion rollBack(FunctionId id, Optional<Integer> number)
            throws FunctionException, ObjectStoreException {
        awaitWritable(id.account());
        FunctionVersion old = catalog.versions(id).stream().skip(1)
                .filter(version -> number.orElse(version.number()) == version.number()).findFirst()
                .orElseThrow(() -> new FunctionException(
                        "function " + id + " has no earlier version" + number.map(wanted -> " " + wanted).orElse("")
                                + "; list them with: spillway function versions " + id.name()));
        check(id, old.settings());
        return store(id, old.sha256(), modules.read(id, old.sha256()), old.settings());
    }

    public synchronized void remove(FunctionId id) throws FunctionException, ObjectStoreException {
        awaitWritable(id.account());
        write(id, "", "");
    }

    public synchronized void setQuota(AccountName account, FunctionQuota quota)
            throws FunctionException, ObjectStoreException {
        awaitWritable(account);
        if (quota.functions() < 0 || quota.functions() > MAX_FUNCTIONS || quota.moduleBytes() > 1 << 30) {
            throw new FunctionException(
                    "the quota is out of range; choose 0 to " + MAX_FUNCTIONS + " functions and up to 1GiB of modules");
        }
        rows.write(account, Map.of(FunctionCatalog.QUOTA, Json.QUOTA.encode(quota)));
    }

    public Stream<FunctionId> functionsOf(AccountName account) {
        return catalog.functions().keySet().stream().filter(id -> id.account().equals(account));
    }

    public long moduleBytes(AccountName account) {
        return bytes(versionsOf(functionsOf(account)));
    }

    public void requireAccount(AccountName account) throws FunctionException {
        if (!rows.exists(account)) {
            throw new FunctionException(
                    "there is no account " + account + "; create it with: spillway key create --account " + account);
        }
    }

    private void awaitWritable(AccountName account) throws FunctionException, ObjectStoreException {
        rows.awaitWritable(account);
        requireAccount(account);
    }

    private void check(FunctionId id, FunctionSettings settings) throws FunctionException, ObjectStoreException {
        if (!id.name().matches("[A-Za-z0-9][\\w-]{0,62}")) {
            throw new FunctionException(
                    "the function's name is not legal; use 1 to 63 letters, digits, - and _, and begin with a"
                            + " letter or digit");
        }
        awaitWritable(id.account());
        settings.check(allowedHosts);
        List<ContainerName> owned = rows.buckets(id.account());
        for (Trigger trigger : settings.triggers(id.account().namespace())) {
            Optional<ContainerName> bucket = FunctionSettings.bucket(trigger);
            if (bucket.isPresent() && !owned.contains(bucket.get())) {
                throw new FunctionException("account " + id.account() + " has no bucket " + bucket.get()
                        + "; create it, or deploy the function in the account that owns it");
            }
        }
        // Fails if the role does not exist.
        var _ = principals.of(new FunctionVersion(0, 0, 0, "", 0, settings).deployment(id, List.of()),
                new Invocation("", clock.instant(), Optional.empty(), 0, Map.of(), 0, /* dryRun= */ true));
    }

    /** Writes the module first, so that a crash leaves at most unused pages. */
    private synchronized FunctionVersion store(FunctionId id, String sha256, byte[] wasm, FunctionSettings settings)
            throws FunctionException, ObjectStoreException {
        awaitWritable(id.account());
        List<FunctionVersion> versions = withNewVersion(id, sha256, wasm.length, settings);
        modules.write(id.account(), sha256, wasm);
        write(id, Json.CURRENT.encode(versions.getFirst()),
                Json.VERSIONS.encode(versions.toArray(FunctionVersion[]::new)));
        return versions.getFirst();
    }

    private void write(FunctionId id, String current, String versions) throws ObjectStoreException {
        rows.write(id.account(),
                Map.of(FunctionCatalog.CURRENT + id.name(), current, FunctionCatalog.VERSIONS + id.name(), versions));
        rows.awaitWritable(id.account());
        Set<String> used = new HashSet<>();
        for (FunctionId function : functionsOf(id.account()).toList()) {
            List<FunctionVersion> kept = catalog.versions(function);
            if (kept.isEmpty()) {
                // Other nodes can still read this record, and need its module.
                return;
            }
            kept.forEach(version -> used.add(version.sha256()));
        }
        modules.retain(id.account(), used);
    }

    private List<FunctionVersion> withNewVersion(FunctionId id, String sha256, int bytes, FunctionSettings settings)
            throws FunctionException {
        FunctionQuota quota = catalog.quota(id.account());
        if (!catalog.functions().containsKey(id)) {
            if (functionsOf(id.account()).count() >= quota.functions()) {
                throw new FunctionException("account " + id.account() + " has reached its quota of functions ("
                        + quota.functions() + "); remove one" + RAISE);
            }
            if (catalog.functions().size() >= MAX_FUNCTIONS) {
                throw new FunctionException("a cluster has at most " + MAX_FUNCTIONS + " functions; remove one");
            }
        }
        List<FunctionVersion> versions = new ArrayList<>(catalog.versions(id));
        long now = clock.millis();
        versions.addFirst(versions.isEmpty()
                ? new FunctionVersion(1, now, now, sha256, bytes, settings)
                : new FunctionVersion(versions.getFirst().number() + 1, now, versions.getFirst().since(), sha256, bytes,
                        settings));
        List<FunctionVersion> others = versionsOf(functionsOf(id.account()).filter(other -> !other.equals(id)))
                .toList();
        // A rollback adds no bytes, and must work above a lowered quota.
        long limit = Math.max(quota.moduleBytes(), moduleBytes(id.account()));
        while (versions.size() > KEPT_VERSIONS || bytes(Stream.concat(others.stream(), versions.stream())) > limit) {
            if (versions.size() <= 2) {
                throw new FunctionException("the modules of account " + id.account() + " would exceed its quota of "
                        + new DataSize(quota.moduleBytes()) + "; remove a function" + RAISE);
            }
            versions.removeLast();
        }
        return versions;
    }

    private Stream<FunctionVersion> versionsOf(Stream<FunctionId> functions) {
        return functions.flatMap(id -> catalog.versions(id).stream());
    }

    private static long bytes(Stream<FunctionVersion> versions) {
        return versions.map(version -> Map.entry(version.sha256(), version.bytes())).distinct()
                .mapToLong(Map.Entry::getValue).sum();
    }
}
