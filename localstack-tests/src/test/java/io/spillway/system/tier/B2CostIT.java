package io.spillway.system.tier;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import com.backblaze.b2.client.exceptions.B2Exception;
import com.backblaze.b2.client.structures.B2FileVersion;
import io.spillway.system.b2.B2Simulator;
import io.spillway.system.b2.B2Statistics;
import io.spillway.system.cloud.B2Buckets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** What moving many objects to B2 costs in calls, by the classes of its price list; {@code target/b2-cost.txt} has them. */
@Tag("faults") // for its length
class B2CostIT extends TierScenario {
    private static final int SMALL = 1000;
    private static final int LARGE = 3;
    private static final int PART_BYTES = 5_000_000;
    private static final int PARTS = 3;
    /** Of the small objects: one, and more if the engine begins while the policy still looks for others. */
    private static final int MOST_PACKS = 10;
    private static final int LARGE_BYTES = 12 * MIB;
    /** The marker, and the proofs before the pointer and before the release. */
    private static final int READS = 3;
    /** The marker is read again for each batch of releases, and upload addresses are asked for. */
    private static final int BESIDE = 30;
    /** Calls for backups, of which there are few for however many objects. They may themselves be large files. */
    private static final int FOR_BACKUPS = 80;
    private static final String BACKUPS = "/backups";
    private static final Path REPORT = Path.of("target", "b2-cost.txt");

    private B2Simulator simulator;
    private B2Buckets buckets;
    private String bucket;

    @BeforeEach
    void makeBucket() throws Exception {
        simulator = B2Simulator.start(PART_BYTES);
        buckets = B2Buckets.on(simulator);
        bucket = buckets.make();
    }

    @AfterEach
    void closeClient() throws Exception {
        buckets.close();
        simulator.close();
    }

    /** What takes longer than the longest upload is taken for lost and sent again, which a busy machine would pay for here. */
    @Override
    List<String> haste() {
        return List.of("tier.release-grace=1s");
    }

    @Override
    List<String> place() throws Exception {
        Path credentials = Files.writeString(folder.resolve("cloud-credentials"),
                buckets.keyFile(bucket, "", B2Buckets.NEEDED));
        return List.of("--type", "b2", "--bucket", bucket, "--endpoint", simulator.url().toString(), "--credentials",
                credentials.toString());
    }

    @Override
    List<String> inTarget() throws B2Exception {
        return buckets.versions(bucket).stream().map(B2FileVersion::getFileName).toList();
    }

    @Test
    void aPackIsAnUploadAndThreeReadsHoweverManyObjectsItCarries() throws Exception {
        for (int i = 0; i < SMALL; i++) {
            put("small/" + i, random(1000, i));
        }
        for (int i = 0; i < LARGE; i++) {
            put("large/" + i, random(LARGE_BYTES, i));
        }
        addTarget();
        simulator.resetStatistics();

        String run = tierAll();

        B2Statistics statistics = simulator.statistics();
        B2Statistics backups = simulator.statistics(BACKUPS);
        B2Statistics timeline = simulator.statistics("/timeline/");
        report(statistics, backups);
        assertThat(run).contains("\"released\":" + (SMALL + LARGE));
        long packs = packs().size();
        assertThat(packs).isBetween((long) LARGE + 1, (long) LARGE + MOST_PACKS);
        long heads = timeline.calls("b2_upload_file").all();
        // One head precedes each backup, each of the two keys, the first check and the first pack.
        assertThat(heads).isLessThanOrEqualTo(
                backups.calls("b2_upload_file").all() + backups.calls("b2_start_large_file").all() + 4);
        assertThat(apart("b2_upload_file", statistics, backups) - heads).isBetween(packs - LARGE, packs);
        assertThat(apart("b2_upload_part", statistics, backups)).isBetween((long) LARGE * PARTS, packs * PARTS);
        assertThat(statistics.classes().get("B") - backups.classes().get("B")).isBetween(READS * packs,
                READS * packs + BESIDE);
        assertThat(statistics.classes().get("C") - backups.classes().get("C") - timeline.classes().get("C"))
                .isLessThan(BESIDE);
        assertThat(timeline.classes().get("C")).isLessThan(heads + BESIDE);
        assertThat(backups.classes().values().stream().mapToLong(Long::longValue).sum()).isLessThan(FOR_BACKUPS);
        assertThat(statistics.sharedUploadUrls()).isZero();
    }

    private static long apart(String call, B2Statistics all, B2Statistics backups) {
        return all.calls(call).all() - backups.calls(call).all();
    }

    private static void report(B2Statistics statistics, B2Statistics backups) throws Exception {
        StringBuilder text = new StringBuilder("%-32s %6s %s%n".formatted("", "all", "of them for backups"));
        for (Map.Entry<String, B2Statistics.Calls> call : new TreeMap<>(statistics.calls()).entrySet()) {
            text.append("%-32s %6d %6d%n".formatted(call.getKey(), call.getValue().all(),
                    backups.calls(call.getKey()).all()));
        }
        Files.writeString(REPORT, text.append(new TreeMap<>(statistics.classes())).append(", for backups ")
                .append(new TreeMap<>(backups.classes())).append("\n"));
    }
}
