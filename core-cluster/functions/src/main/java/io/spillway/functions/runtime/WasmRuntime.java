package io.spillway.functions.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Clock;
import java.time.Duration;
import java.util.List;

import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.Deployments;
import io.spillway.functions.api.FunctionException;
import io.spillway.functions.api.Invocation;
import io.spillway.functions.api.Invoker;
import io.spillway.functions.api.Outcome;
import io.spillway.functions.api.Outcome.Status;
import io.spillway.functions.api.UsageSource;
import io.spillway.functions.sandbox.Abort;
import io.spillway.functions.sandbox.FairShare;
import io.spillway.functions.sandbox.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs functions in this process. Until the first deployment it starts no thread and loads no class of Chicory. */
public final class WasmRuntime implements Invoker, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WasmRuntime.class);
    private static final Duration SLOT_WAIT = Duration.ofSeconds(5);

    private final ObjectStore store;
    private final Principals principals;
    private final UsageSource usage;
    private final List<String> allowedHosts;
    private final Clock clock;
    private final FairShare slots;
    private final InstancePool pool;
    private final Precompiler precompiler;
    private final Scheduler scheduler = new Scheduler();

    /** Gives a function its permissions. The runtime replaces the access key id by {@code function:NAME:DEPTH}. */
    public interface Principals {
        /** @throws FunctionException if its role is gone or may not be assumed */
        Principal.AccountPrincipal of(Deployment function, Invocation invocation)
                throws FunctionException, ObjectStoreException;
    }

    /**
     * What all functions of a node may use at once. One account gets half of the slots and three quarters of the
     * memory.
     */
    public record Capacity(int slots, long memoryBytes) {
        public static Capacity ofHeap() {
            long heap = Runtime.getRuntime().maxMemory();
            return new Capacity(Math.clamp(heap >> 21, 64, 256), heap / 3);
        }
    }

    /** @param allowedHosts as HOST or HOST:PORT */
    public WasmRuntime(ObjectStore store, Deployments deployments, Principals principals, UsageSource usage,
            List<String> allowedHosts, Capacity capacity, Clock clock) {
        this.store = store;
        this.principals = principals;
        this.usage = usage;
        this.allowedHosts = List.copyOf(allowedHosts);
        this.clock = clock;
        slots = new FairShare(capacity.slots, capacity.slots / 2);
        pool = new InstancePool(deployments, capacity.memoryBytes);
        precompiler = new Precompiler(pool);
    }

    /** Starts compiling the modules that are new since the last call. Does not block. */
    public void precompile(List<Deployment> current) {
        precompiler.update(current);
    }

    /**
     * The store and both streams are used only on the calling thread. A call of theirs that blocks delays the timeout.
     */
    @Override
    public Outcome invoke(Deployment function, Invocation invocation, InputStream input, OutputStream output) {
        Run run = new Run(function, invocation);
        try (var _ = slots.acquire(function.id().account(), SLOT_WAIT, "too many functions are running; try again")) {
            execute(run, input, output);
            return run.outcome(Status.SUCCEEDED, "");
        } catch (Abort e) {
            return run.outcome(e.status(), e.getMessage());
        } catch (FunctionException e) {
            return run.outcome(Status.FAILED, e.getMessage());
        } catch (ObjectStoreException e) {
            return run.outcome(HostCalls.isOutage(e) ? Status.DEFERRED : Status.FAILED, e.clientMessage());
        } catch (IOException e) {
            return run.outcome(Status.DEFERRED, ModuleCheck.compilerFailed(e));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return run.outcome(Status.DEFERRED, Abort.stopping().getMessage());
        } catch (RuntimeException e) {
            LOG.error("function {} failed because of an internal error", function.id(), e);
            return run.outcome(Status.FAILED, "internal error; see the node's log");
        }
    }

    private void execute(Run run, InputStream input, OutputStream output)
            throws FunctionException, ObjectStoreException, IOException, InterruptedException {
        var objects = new ObjectCalls(store, principal(run.function, run.invocation), run, clock);
        InstancePool.Lease lease = pool.borrow(run.function, run.invocation);
        var wasi = new WasiCalls(run, lease.guest, input, output);
        var host = new HostCalls(run, lease, wasi, objects, usage, allowedHosts);
        boolean reuse = false;
        try {
            run.begin();
            int code = scheduler.run(run.function.id().account(), lease.guest, host);
            if (code != 0) {
                throw wasi.exit(code);
            }
            reuse = lease.guest.isReusable() && !run.invocation.dryRun();
        } catch (Abort e) {
            throw e.status() == Status.FAILED && host.ranOutOfMemory()
                    ? Abort.failed("the function exceeded its memory limit of "
                            + new DataSize(run.function.limits().memoryBytes())
                            + "; raise --memory, or read in smaller ranges")
                    : e;
        } finally {
            wasi.flush();
            run.memoryBytes = lease.guest.size();
            pool.release(lease, reuse);
        }
    }

    private Principal principal(Deployment function, Invocation invocation)
            throws FunctionException, ObjectStoreException {
        Principal.AccountPrincipal role = principals.of(function, invocation);
        return new Principal.AccountPrincipal(role.account(),
                "function:" + function.id().name() + ":" + (invocation.depth() + 1),
                role.rights(), role.identity());
    }

    @Override
    public void close() {
        precompiler.close();
        scheduler.close();
    }
}
