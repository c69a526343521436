package io.spillway.functions.runtime;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.spillway.functions.api.Deployment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compiles new modules in the background, one at a time. Those that overflow the queue are compiled on first use. */
final class Precompiler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Precompiler.class);
    private static final int QUEUE = 16;

    private final InstancePool pool;
    private final ExecutorService worker = new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(QUEUE), Thread.ofVirtual().factory(), new ThreadPoolExecutor.DiscardPolicy());
    private Set<String> known = Set.of();

    Precompiler(InstancePool pool) {
        this.pool = pool;
    }

    synchronized void update(List<Deployment> current) {
        current.stream().filter(function -> !known.contains(function.sha256()))
                .forEach(function -> worker.execute(() -> compile(function)));
        known = current.stream().map(Deployment::sha256).collect(Collectors.toSet());
    }

    private void compile(Deployment function) {
        try {
            pool.precompile(function);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            LOG.debug("function {} will be compiled on first use", function.id(), e);
        }
    }

    @Override
    public void close() {
        worker.shutdownNow();
    }
}
