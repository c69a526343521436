package io.spillway.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs one kind of operation from several clients, up to a count or a time limit.
 *
 * @param count the maximum number of operations, numbered from 0
 * @param serverPid the process whose CPU and memory are measured
 * @param pause each client's delay between operations, to avoid saturating the server
 */
record Load(String what, int clients, long count, Duration time, OptionalLong serverPid, Duration pause) {
    Load(String what, int clients, long count, Duration time, OptionalLong serverPid) {
        this(what, clients, count, time, serverPid, Duration.ZERO);
    }

    /** A client of the load, made and used by one thread. */
    interface Client extends AutoCloseable {
        /** Runs operation {@code number} and returns the bytes transferred. It may be called again after a failure. */
        long run(long number) throws IOException;

        @Override
        void close() throws IOException;
    }

    /** Makes a client. */
    interface Clients {
        Client open() throws IOException;

        /** Returns clients whose operation numbers start at {@code first}. */
        default Clients from(long first) {
            return () -> {
                Client client = open();
                return new Client() {
                    @Override
                    public long run(long number) throws IOException {
                        return client.run(first + number);
                    }

                    @Override
                    public void close() throws IOException {
                        client.close();
                    }
                };
            };
        }
    }

    /** A client stops once it exceeds this many errors. */
    private static final int MAX_ERRORS = 100;

    private record ClientResult(long operations, long bytes, long errors, Latencies latencies) {}

    Measurement run(Clients factory) throws IOException, InterruptedException {
        Optional<ProcessUsage> before = usage();
        if (serverPid.isPresent()) {
            ProcessUsage.resetPeak(serverPid.getAsLong());
        }
        AtomicLong next = new AtomicLong();
        long begin = System.nanoTime();
        List<ClientResult> shares = runConcurrently(() -> runClient(factory, next, begin + time.toNanos()));
        double seconds = (System.nanoTime() - begin) / 1e9;
        Optional<ProcessUsage> used = usage().flatMap(now -> before.map(now::since));
        Latencies all = new Latencies();
        shares.forEach(share -> all.add(share.latencies()));
        return new Measurement(what, shares.stream().mapToLong(ClientResult::operations).sum(),
                shares.stream().mapToLong(ClientResult::bytes).sum(), seconds,
                shares.stream().mapToLong(ClientResult::errors).sum(), all, used);
    }

    private ClientResult runClient(Clients factory, AtomicLong next, long end) throws IOException,
            InterruptedException {
        Latencies latencies = new Latencies();
        long operations = 0;
        long bytes = 0;
        long errors = 0;
        try (Client client = factory.open()) {
            while (errors <= MAX_ERRORS) {
                Thread.sleep(pause);
                long start = System.nanoTime();
                if (start - end >= 0) {
                    break;
                }
                long number = next.getAndIncrement();
                if (number >= count) {
                    break;
                }
                try {
                    bytes += client.run(number);
                    operations++;
                    latencies.record(System.nanoTime() - start);
                } catch (IOException e) {
                    errors++;
                    System.err.println(what + " " + number + ": " + e);
                }
            }
        }
        return new ClientResult(operations, bytes, errors, latencies);
    }

    private List<ClientResult> runConcurrently(Callable<ClientResult> work) throws IOException, InterruptedException {
        try (ExecutorService threads = Executors.newFixedThreadPool(clients)) {
            List<Future<ClientResult>> running = new ArrayList<>();
            for (int client = 0; client < clients; client++) {
                running.add(threads.submit(work));
            }
            List<ClientResult> shares = new ArrayList<>();
            for (Future<ClientResult> one : running) {
                shares.add(one.get());
            }
            return shares;
        } catch (ExecutionException e) {
            throw new IOException(what + " ended early: " + e.getCause(), e);
        }
    }

    private Optional<ProcessUsage> usage() throws IOException {
        return serverPid.isPresent() ? Optional.of(ProcessUsage.of(serverPid.getAsLong())) : Optional.empty();
    }
}
