package io.spillway.bench;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** The nodes of one S3 service. Clients are spread over all of them. */
record Servers(String name, List<URI> endpoints, Credentials credentials, List<Long> pids) {

    static Servers of(String name, List<Appliance> nodes) throws IOException {
        return new Servers(name, nodes.stream().map(Appliance::endpoint).toList(),
                Credentials.read(nodes.getFirst().data().resolve("credentials")),
                nodes.stream().map(Appliance::pid).toList());
    }

    String newBucket() throws IOException {
        String bucket = "b-" + UUID.randomUUID();
        new S3Load(endpoints.getFirst(), credentials, bucket).createBucket();
        return bucket;
    }

    /** Reports the CPU time of all nodes together, and the memory of the largest since its start. */
    Measurement run(Load load, String bucket, Function<S3Load, Load.Client> client)
            throws IOException, InterruptedException {
        AtomicInteger next = new AtomicInteger();
        ProcessUsage before = usage();
        Measurement result = load.run(() -> client
                .apply(new S3Load(endpoints.get(next.getAndIncrement() % endpoints.size()), credentials, bucket)));
        if (result.errors() > 0) {
            throw new IOException(load.what() + " failed at " + name + "; see the errors above");
        }
        return new Measurement(load.what() + ": " + name, result.operations(), result.bytes(), result.seconds(), 0,
                result.latencies(), Optional.of(usage().since(before)));
    }

    ProcessUsage usage() throws IOException {
        ProcessUsage all = new ProcessUsage(0, 0, 0);
        for (long pid : pids) {
            ProcessUsage one = ProcessUsage.of(pid);
            all = new ProcessUsage(all.cpuSeconds() + one.cpuSeconds(),
                    Math.max(all.residentBytes(), one.residentBytes()), Math.max(all.peakBytes(), one.peakBytes()));
        }
        return all;
    }
}
