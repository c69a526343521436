package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.bench.Measurement.Figure;
/**
 * Spillway against as many MinIO nodes, in alternating turns on the same cores and disk.
 *
 * @param policy Spillway's storage policy, such as {@code erasure(2+1)}; empty for its default
 * @param encrypted whether both sides encrypt every object with SSE-S3
 * @param time of each load
 */
record MinioComparison(Testbed bed, Path program, int nodes, Optional<String> policy, boolean encrypted,
        Duration time) implements Scenario {
    private static final List<Workload> WORKLOADS = List.of(new Workload(Size.parse("4KiB"), 16),
            new Workload(Size.parse("1MiB"), 16), new Workload(Size.parse("64MiB"), 4));
    private static final int TURNS = 3;
    /** Ends a PUT load early, so that a round fits 45 GiB of disk. */
    private static final long MAX_BYTES = 1L << 30;
    /** The time that the other nodes need to mark a stopped node as down. */
    private static final Duration DETECTION = Duration.ofSeconds(10);

    private record Workload(Size size, int clients) {
        Stored put(Servers servers, Duration time) throws IOException, InterruptedException {
            String bucket = servers.newBucket();
            Body body = new Body(size.bytes());
            return new Stored(this, bucket, body,
                    servers.run(new Load("PUT " + size, clients, MAX_BYTES / size.bytes(), time, OptionalLong.empty()),
                            bucket, s3 -> s3.puts(body)));
        }
    }

    private record Stored(Workload workload, String bucket, Body body, Measurement put) {
        Measurement get(Servers servers, Duration time) throws IOException, InterruptedException {
            return servers.run(
                    new Load("GET " + workload.size, workload.clients, Long.MAX_VALUE, time, OptionalLong.empty()),
                    bucket, s3 -> s3.gets(body, put.operations()));
        }
    }

    private record Turn(Stored stored, Measurement get) {}

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        List<String> settings = new ArrayList<>(policy
                .map(named -> List.of("storage-policies.measured=" + named, "storage-policy.default=measured"))
                .orElse(List.of()));
        if (encrypted) {
            settings.add("encryption.always=yes");
        }
        bed.withFolder("minio", folder -> {
            try (Nodes cluster = Nodes.start(bed.launcher(), folder, nodes, settings);
                    Minio minio = Minio.start(program, folder.resolve("minio"), nodes,
                            encrypted ? Minio.encryption() : Map.of())) {
                List<Appliance> all = cluster.all().stream().map(Nodes.Node::appliance).toList();
                Servers ours = Servers.of("Spillway", all);
                warmUp(minio.servers());
                warmUp(ours);
                List<Turn> last = List.of();
                for (int turn = 0; turn < TURNS; turn++) {
                    last = compare(ours, minio.servers(), turn, report);
                }
                if (policy.isPresent() && nodes > 2) {
                    all.getLast().close();
                    Thread.sleep(DETECTION);
                    degraded(Servers.of("Spillway, one node stopped", all.subList(0, nodes - 1)), last, report);
                }
            }
        });
    }

    /** Cycles through all workloads, so that the JIT compiler sees the mix. */
    private void warmUp(Servers servers) throws IOException, InterruptedException {
        Duration each = bed.warmUp().dividedBy(2L * WORKLOADS.size() * TURNS);
        for (int turn = 0; turn < TURNS; turn++) {
            for (Workload workload : WORKLOADS) {
                Measurement _ = workload.put(servers, each).get(servers, each);
            }
        }
    }

    private List<Turn> compare(Servers ours, Servers theirs, int turn, Report report)
            throws IOException, InterruptedException {
        List<Turn> turns = new ArrayList<>();
        for (Workload workload : WORKLOADS) {
            boolean oursFirst = turn % 2 == 0;
            Turn first = measure(workload, oursFirst ? ours : theirs, report);
            Turn second = measure(workload, oursFirst ? theirs : ours, report);
            Turn own = oursFirst ? first : second;
            Turn other = oursFirst ? second : first;
            report.add(ratio(own.stored.put, other.stored.put, "MinIO"));
            report.add(ratio(own.get, other.get, "MinIO"));
            turns.add(own);
        }
        return turns;
    }

    private Turn measure(Workload workload, Servers servers, Report report) throws IOException, InterruptedException {
        Stored stored = workload.put(servers, time);
        Measurement get = stored.get(servers, time);
        report.add(stored.put);
        report.add(get);
        return new Turn(stored, get);
    }

    /** Skips the smallest objects, which every node holds inline. */
    private void degraded(Servers survivors, List<Turn> healthy, Report report)
            throws IOException, InterruptedException {
        for (int turn = 0; turn < TURNS; turn++) {
            for (Turn before : healthy.subList(1, healthy.size())) {
                Measurement get = before.stored.get(survivors, time);
                report.add(get);
                report.add(ratio(get, before.get, "healthy"));
            }
        }
    }

    private static Figure ratio(Measurement measured, Measurement base, String baseName) {
        return new Figure(measured.what() + " / " + baseName, "x", measured.perSecond() / base.perSecond());
    }
}
