package io.spillway.tier.plan;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.tier.node.BytesSource;
import io.spillway.tier.node.TestNode;

/** Generates two buckets, a plain one and one with versions and locks, and a policy for them. */
final class RandomEstate {
    static final int PACK = 1 << 20;
    /** How long writing the objects takes. */
    static final Duration WRITING = Duration.ofDays(60);
    private static final int WAVES = 5;
    private static final int PER_WAVE = 24;
    private static final int SCRATCH = 32;
    private static final ContainerName RECORDS = new ContainerName("raw-records");

    private final RandomGenerator random;
    /** A second stream, so that adding a feature leaves the rest of a seed as it is. */
    private final RandomGenerator extras;

    RandomEstate(long seed) {
        this.random = new SplittableRandom(seed);
        this.extras = new SplittableRandom(seed).split();
    }

    void write(TestNode node) throws Exception {
        node.createBucket();
        node.cluster().store().createLockingContainer(node.context(), RECORDS, Optional.empty());
        for (int wave = 0; wave < WAVES; wave++) {
            for (int i = 0; i < PER_WAVE; i++) {
                boolean versioned = i % 3 == 0;
                put(node, versioned ? RECORDS : TestNode.BUCKET,
                        versioned
                                ? "files/" + random.nextInt(10) + pick(".log", ".mov")
                                : pick("files/", "files/", "projects/p" + random.nextInt(wave, wave + 2) + "/")
                                        + random.nextInt(1_000_000) + pick(".log", ".mov", ".pdf"));
            }
            read(node);
            node.clock().advance(WRITING.dividedBy(WAVES));
        }
        // So many expire together that any brake holds them.
        for (int i = 0; i < SCRATCH; i++) {
            node.clock().advance(Duration.ofMillis(1));
            ObjectStat _ = node.put("scratch/" + i, new byte[1]);
        }
    }

    private void put(TestNode node, ContainerName bucket, String key) throws Exception {
        node.clock().advance(Duration.ofMillis(1));
        Instant now = node.clock().instant();
        byte[] bytes = new byte[switch (random.nextInt(20)) {
            case 0 -> 0;
            case 1 -> random.nextInt(1, 8000);
            case 2, 3 -> random.nextInt(PACK, 2 * PACK);
            default -> random.nextInt(20_000, PACK / 2);
        }];
        random.nextBytes(bytes);
        var metadata = Map.of("owner", pick("ann", "bob"), "mtime",
                Long.toString(now.minus(Duration.ofDays(360L * random.nextInt(3))).getEpochSecond()));
        ObjectLock lock = bucket.equals(RECORDS) && random.nextInt(4) == 0
                ? new ObjectLock(Optional.of(new ObjectLock.Retention(ObjectLock.Mode.COMPLIANCE,
                        now.plus(Duration.ofDays(96)).truncatedTo(ChronoUnit.SECONDS))), Optional.empty())
                : ObjectLock.NONE;
        ObjectStat _ = node.cluster().store().put(node.context(),
                new PutRequest(bucket, new ObjectKey(key), new ObjectAttributes(Map.of(), metadata),
                        random.nextInt(8) == 0 ? new Tags(Map.of("matter", "open")) : Tags.NONE, Set.of(),
                        Optional.empty(), WriteCondition.ALWAYS, lock),
                new BytesSource(bytes));
    }

    private void read(TestNode node) throws Exception {
        ContainerEntry bucket = node.bucket();
        var reads = node.directory().candidates()
                .page(bucket.ref(), Candidates.CandidateFilter.ALL, Optional.empty(), 500).stream()
                .filter(_ -> random.nextInt(8) == 0)
                .map(object -> new TieringCommand.ReadCount(object.generation().key(),
                        object.generation().version(), node.clock().instant().truncatedTo(ChronoUnit.MILLIS),
                        random.nextInt(1, 5)))
                .toList();
        var _ = node.cluster().directory().propose(new TieringCommand.CountReads(bucket.ref(), reads)).applied();
    }

    /** Nothing under {@code projects/} expires: a forecast takes the facts of folders as they are, and says so. */
    String policy() {
        String files = "object.key.startsWith(\"files/\") && ";
        return Stream
                .of("apiVersion: spillway/v1", "policy: archive", "applies: { containers: ['raw-*'] }",
                        extra("brake: 100%", "brake: 25%", "brake: 2%", ""),
                        pick("run: { at: '02:00' }", "run: { at: '02:00', days: mon-fri }",
                                "zone: Asia/Tokyo\nrun: { at: '11:00' }"),
                        maybe("window: { days: " + pick("mon-fri", "sat-sun") + ", from: '18:00', to: '23:00' }"),
                        maybe("budget: { "
                                + pick("month: 12 MiB", "day: 4 MiB", "day: 6 MiB, month: 20 MiB", "month: 0.04 USD")
                                + " }"),
                        maybe("minStay: 15d"),
                        maybe(pick("protect: { history: 12d }", "protect: { target: cold, every: 1h, history: 10d }")),
                        "rules:",
                        maybe(rule("held",
                                pick("tag(\"matter\") == \"open\"", "object.locked",
                                        "\"matter\" in object.tags && object.age < " + days(3, 8)),
                                "hold: { copy: false }")),
                        maybe(rule("records", "container == \"raw-records\" && " + kind(),
                                "retain: { mode: governance, until: '"
                                        + pick("endOfYear(object.created)", "object.created + months(3)") + "' }")),
                        rule("end",
                                files + kind() + " && "
                                        + pick("object.age > " + days(4, 8), "object.fileAge > years(2)",
                                                "now >= endOfYear(object.mtime) + years(1)"),
                                extra("expire: {}", "expire: { requires: { site: paris } }")),
                        rule("scratch", "object.key.startsWith(\"scratch/\") && object.age > days(5)", "expire: {}"),
                        maybe(rule("versions", pick("object.noncurrentAge > " + days(1, 4), "object.versions > 2"),
                                "expire: {}")),
                        maybe(rule("former", "!object.isCurrent && !object.isDeleteMarker",
                                "tier: " + pick("cold", "deep"))),
                        maybe(rule("back",
                                pick("object.reads(days(20)) >= 2",
                                        "object.extension == \"pdf\" && object.age > " + days(6, 9)),
                                "recall: {}")),
                        extra(rule("disks",
                                "object.extension == \"mov\" && object.age > days(24) && object.age < days(48)",
                                "store: double"),
                                rule("disks", "object.size < 100*KiB", "store: double"), ""),
                        maybe(rule("projects", "object.key.startsWith(\"projects/\") && "
                                + pick("folder(2).idle > " + days(1, 4), "folder(2).age > " + days(2, 5),
                                        "folder(2).size > 2*MiB"),
                                "tier: " + pick("deep", "[cold, deep]"))),
                        maybe("- { name: steps, when: '" + kind() + "', timeline: [{ after: " + days(1, 4)
                                + ", tier: cold }, { after: " + days(6, 9) + ", tier: deep }] }"),
                        rule("old",
                                pick("object.age > " + days(2, 5), "object.idle > " + days(2, 5),
                                        "object.age > months(1) && object.reads(days(25)) < 3"),
                                "tier: cold" + maybe(", keep: { local: 3d }")),
                        maybe("- { name: room, when: pool.used > 0.8, until: pool.used < 0.7, then: { tier: cold } }"))
                .filter(line -> !line.isEmpty()).collect(Collectors.joining("\n"));
    }

    private String kind() {
        return pick("object.extension in [\"log\", \"pdf\"]", "object.size < 300*KiB",
                "object.metadata[\"owner\"] == \"ann\"", "object.name.matches(\"^[0-4]\")");
    }

    private String days(int fromWaves, int toWaves) {
        return "days(" + random.nextInt(fromWaves, toWaves) * WRITING.toDays() / WAVES + ")";
    }

    private static String rule(String name, String when, String then) {
        return "- { name: " + name + ", when: '" + when + "', then: { " + then + " } }";
    }

    private String maybe(String text) {
        return pick(text, "");
    }

    private String extra(String... texts) {
        return texts[extras.nextInt(texts.length)];
    }

    private String pick(String... texts) {
        return texts[random.nextInt(texts.length)];
    }
}
