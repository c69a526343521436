package io.spillway.functions.runtime;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.Deployment.Limits;
import io.spillway.functions.api.Deployments;
import io.spillway.functions.api.FunctionException;
import io.spillway.functions.api.Invocation;
import io.spillway.functions.sandbox.Abort;
import io.spillway.functions.sandbox.Bytecode;
import io.spillway.functions.sandbox.FairShare;
import io.spillway.functions.sandbox.Guest;
import io.spillway.functions.sandbox.Program;
import org.jspecify.annotations.Nullable;
/**
 * Loaded modules and their instances, within the node's memory budget. When memory is short, idle instances go first,
 * then unused modules. Nothing is shared between functions or versions.
 */
final class InstancePool {
    private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(1);
    private static final Duration COMPILE_WAIT = Duration.ofSeconds(30);
    private static final Duration MEMORY_WAIT = Duration.ofSeconds(5);
    /** An invocation's log and copy buffers. */
    private static final long BUFFERS = 128 * 1024;
    private static final String NO_MEMORY = "the node's memory for functions is in use; try again";

    private final Deployments deployments;
    private final long budget;
    private final long share;
    private final FairShare compiler = new FairShare(1, 1);
    /** Separate, so that a slow compilation does not hold up modules that are compiled already. */
    private final FairShare loader = new FairShare(1, 1);
    /** Least recently used first. */
    private final Map<Deployment, Resident> functions = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<AccountName, Long> usedBy = new HashMap<>();
    private long used;
    private boolean sweeping;

    private record Loaded(Program program, long weight, long initialMemory, long overhead) {}

    /** What the pool holds for one version of a function. */
    private static final class Resident {
        final AccountName account;
        final Deque<Lease> idle = new ArrayDeque<>();
        volatile @Nullable Loaded loaded;
        /** Remembered until the next sweep, so that retries do not start the compiler. */
        volatile @Nullable FunctionException refusal;
        int users;
        /**
         * The memory that the last invocation needed. A new instance waits for as much, instead of running out halfway.
         */
        long recentBytes;

        Resident(AccountName account) {
            this.account = account;
        }
    }

    /** An instance with its reserved memory. */
    final class Lease {
        final Guest guest;
        private final Resident resident;
        private final Loaded module;
        private long reserved;
        private long needed;
        private boolean stale;

        private Lease(Resident resident, Loaded module, long reserved, Limits limits) {
            this.resident = resident;
            this.module = module;
            this.reserved = reserved;
            needed = module.overhead + module.initialMemory;
            guest = new Guest(module.program, Math.min(limits.memoryBytes(), Math.max(budget, 1L << 30)));
        }

        /** Makes sure that the budget covers the linear memory and {@code more} bytes. Waiting here could deadlock. */
        void ensureReserved(long more) {
            long total = module.overhead + guest.size() + more;
            requireShare(module.weight + total);
            needed = Math.max(needed, total);
            if (total > reserved) {
                if (!tryReserve(resident.account, total - reserved)) {
                    throw Abort.deferred(NO_MEMORY);
                }
                reserved = total;
            }
        }
    }

    InstancePool(Deployments deployments, long budget) {
        this.deployments = deployments;
        this.budget = budget;
        share = budget / 4 * 3;
    }

    Lease borrow(Deployment function, Invocation invocation)
            throws FunctionException, ObjectStoreException, IOException, InterruptedException {
        Resident resident;
        synchronized (this) {
            resident = functions.computeIfAbsent(function, _ -> new Resident(function.id().account()));
            resident.users++;
            scheduleSweep();
        }
        Lease lease = null;
        try {
            Loaded known = resident.loaded;
            lease = instance(resident, known != null ? known : load(resident, function), function.limits(), invocation);
            return lease;
        } finally {
            if (lease == null) {
                leave(resident);
            }
        }
    }

    /** Fills only the bytecode cache, so that nothing in use is evicted. */
    void precompile(Deployment function)
            throws FunctionException, ObjectStoreException, IOException, InterruptedException {
        try (var _ = compiler.acquire(function.id().account(), COMPILE_WAIT, "the compiler is busy")) {
            var _ = Bytecode.compile(deployments.module(function));
        }
    }

    private Loaded load(Resident resident, Deployment function)
            throws FunctionException, ObjectStoreException, IOException, InterruptedException {
        Optional<Bytecode> cached = Bytecode.cached(function.sha256());
        try (var _ = cached.isPresent()
                ? null
                : compiler.acquire(resident.account, COMPILE_WAIT, "the node is still compiling; try again")) {
            FunctionException refusal = resident.refusal;
            if (refusal != null) {
                throw refusal;
            }
            return load(resident, function,
                    cached.isPresent() ? cached.get() : Bytecode.compile(deployments.module(function)));
        } catch (FunctionException e) {
            resident.refusal = e;
            throw e;
        }
    }

    private Loaded load(Resident resident, Deployment function, Bytecode code)
            throws FunctionException, IOException, InterruptedException {
        try (var _ = loader.acquire(resident.account, COMPILE_WAIT, "the node is still loading modules; try again")) {
            Loaded loaded = resident.loaded;
            if (loaded != null) {
                return loaded;
            }
            ModuleCheck.checkMemory(code.initialMemory(), function.limits());
            requireShare(code.weight());
            if (!tryReserve(resident.account, code.weight())) {
                throw Abort.deferred(NO_MEMORY);
            }
            try {
                Program program = code.load();
                loaded = new Loaded(program, code.weight(), code.initialMemory(), BUFFERS + program.instanceOverhead());
                resident.loaded = loaded;
                return loaded;
            } finally {
                if (loaded == null) {
                    charge(resident.account, -code.weight());
                }
            }
        }
    }

    private Lease instance(Resident resident, Loaded module, Limits limits, Invocation invocation)
            throws InterruptedException {
        long deadline = System.nanoTime() + MEMORY_WAIT.toNanos();
        long bytes;
        synchronized (this) {
            while (true) {
                if (!resident.idle.isEmpty() && !invocation.dryRun()) {
                    return resident.idle.removeLast();
                }
                bytes = Math.max(resident.recentBytes, module.overhead + module.initialMemory);
                requireShare(module.weight + bytes);
                if (tryReserve(resident.account, bytes)) {
                    break;
                }
                if (System.nanoTime() - deadline >= 0) {
                    throw Abort.deferred(NO_MEMORY);
                }
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        }
        return new Lease(resident, module, bytes, limits);
    }

    synchronized void release(Lease lease, boolean reuse) {
        long kept = reuse ? lease.needed : 0;
        charge(lease.resident.account, kept - lease.reserved);
        lease.reserved = kept;
        lease.stale = false;
        lease.resident.recentBytes = lease.needed;
        if (reuse) {
            lease.resident.idle.addLast(lease);
        }
        leave(lease.resident);
    }

    private synchronized void leave(Resident resident) {
        resident.users--;
        notifyAll();
    }

    private void requireShare(long bytes) {
        if (bytes > share) {
            throw Abort.failed("the function needs more than the " + (share >> 20)
                    + " MiB of memory that this node has for one account's functions; use less, or raise"
                    + " SPILLWAY_HEAP");
        }
    }

    private synchronized boolean tryReserve(AccountName account, long bytes) {
        while (true) {
            boolean overShare = usedBy.getOrDefault(account, 0L) + bytes > share;
            if (!overShare && used + bytes <= budget) {
                charge(account, bytes);
                return true;
            }
            if (!evict(resident -> !overShare || resident.account.equals(account))) {
                return false;
            }
        }
    }

    private boolean evict(Predicate<Resident> helps) {
        for (Resident resident : functions.values()) {
            if (helps.test(resident) && !resident.idle.isEmpty()) {
                charge(resident.account, -resident.idle.removeFirst().reserved);
                return true;
            }
        }
        for (Resident resident : functions.values()) {
            if (helps.test(resident) && resident.users == 0 && resident.loaded != null) {
                unload(resident);
                return true;
            }
        }
        return false;
    }

    private void unload(Resident resident) {
        Loaded loaded = resident.loaded;
        resident.loaded = null;
        charge(resident.account, loaded == null ? 0 : -loaded.weight);
    }

    private synchronized void charge(AccountName account, long bytes) {
        used += bytes;
        if (usedBy.merge(account, bytes, Long::sum) == 0) {
            usedBy.remove(account);
        }
    }

    private void scheduleSweep() {
        if (!sweeping && !functions.isEmpty()) {
            sweeping = true;
            CompletableFuture.delayedExecutor(SWEEP_INTERVAL.toSeconds(), TimeUnit.SECONDS, Thread::startVirtualThread)
                    .execute(() -> {
                        synchronized (this) {
                            sweeping = false;
                        }
                        sweep(Set.copyOf(deployments.current()));
                    });
        }
    }

    /** Drops instances that were idle since the last sweep, and modules that are no longer deployed. */
    private synchronized void sweep(Set<Deployment> current) {
        Map.copyOf(functions).forEach((function, resident) -> {
            boolean gone = resident.users == 0 && !current.contains(function);
            while (!resident.idle.isEmpty() && (gone || resident.idle.getFirst().stale)) {
                charge(resident.account, -resident.idle.removeFirst().reserved);
            }
            resident.idle.forEach(lease -> lease.stale = true);
            resident.refusal = null;
            if (gone) {
                unload(resident);
                functions.remove(function);
            }
        });
        scheduleSweep();
    }
}
