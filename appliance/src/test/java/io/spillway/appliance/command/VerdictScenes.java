package io.spillway.appliance.command;

import java.nio.file.Files;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.verdict.AuditClaims;
import io.spillway.cluster.api.verdict.ClusterClaims;
import io.spillway.cluster.api.verdict.CommandClaims;
import io.spillway.cluster.api.verdict.CopyClaims;
import io.spillway.cluster.api.verdict.JobClaims;
import io.spillway.cluster.api.verdict.ProtectionClaims;
import io.spillway.cluster.api.verdict.SiteClaims;

import static io.spillway.appliance.command.Concluding.assessed;
import static io.spillway.appliance.command.Concluding.comparing;
import static io.spillway.appliance.command.Concluding.offline;

/** Says of every command whether it concludes, and sets the scenes in which the concluding ones are tried. */
final class VerdictScenes {
    /** These write a list or a report, or make one change that the appliance either confirms or refuses. */
    static final List<String> WITHOUT_CLAIM = Stream.of("""
            serve, status, completion
            job cancel, job findings, job limit, job list, job pause, job resume, job show
            alert add, alert history, alert list, alert remove, alert test, config apply, config export
            bucket quota, bucket usage, bucket access explain, bucket mount
            bucket source list, bucket source remove, bucket source unschedule
            bucket history activity, bucket history dismiss, bucket history list, bucket history purge
            bucket later-writes list, bucket ledger list, bucket ledger revoke-links, backup report
            object explain, object search, object link create, object link list, object link revoke
            object expired allow, object expired list
            function dead-letters, function delete, function deploy, function list, function logs, function quota
            function rollback, function show, function versions
            webhook add, webhook failures, webhook list, webhook remove, webhook test
            target accounts, target add, target limit, target list, target remove, target take-over, target detach
            target prices delete, target prices entered, target prices list, target prices set, target prices show
            target cache, target off-site, key recovery generate
            policy apply, policy delete, policy history, policy lifecycles, policy list, policy show, policy convert
            policy suggest, policy outlook, backup branch delete, backup branch list
            site add, site invite, site limit, site set-endpoint, site replicate, site status, site divergent list
            site settings list, site start, site stop, site terminate
            namespace create, namespace delete, namespace list
            account delete, account list, account quota, account identity list, account identity revoke
            key create, key delete, key disable, key enable, key list, key rotate, key scanner, key trace
            key admin create, key admin delete, key admin list
            cluster groups, cluster recover-group, cluster status, cluster recover, cluster stats
            cluster upgrade status
            node lock, node unlock, node invite, node list, node remove, node replace, node init, node version
            node folder add, node folder list, node folder remove
            volume lock, volume unlock, volume abandon, volume list
            """.strip().split(", |\n")).toList();

    /** These need a machine that this test cannot set up. The named test has their scenes. */
    static final Map<String, String> ELSEWHERE = Map.of("site remove", "SharedTargetIT", "site launch", "RentedSiteIT",
            "node doctor", "DoctorTest", "bucket ledger allow-deletion", "FreeSourceTest", "site catch-up",
            "CatchUpTest", "backup test", "RecoveryTestCommandTest",
            "bucket later-writes take",
            "RecoveryPointCommandTest",
            "bucket later-writes discard", "RecoveryPointCommandTest");

    private static final String SLOWLY = " --rate 1KB --wait --timeout 1s";
    /** (module (memory (export "memory") 1) (func (export "_start"))) */
    private static final String IDLE_FUNCTION = "0061736d01000000010401600000030201000503010001071302066d656d6f7279"
            + "0200065f737461727400000a040102000b";

    private VerdictScenes() {}

    /** The target of the bucket {@code stuck} is unreachable, so that no work with it finishes. */
    static void prepare(Scene scene) throws Exception {
        Files.createDirectory(scene.folder.resolve("empty"));
        scene.must("node folder add @");
        scene.must("node folder add --export @");
        scene.must("node folder add --free @");
        for (String name : List.of("cold", "leaving", "stuck")) {
            scene.tieredImport(name, 3, 100_000);
        }
        scene.must("policy delete leaving --yes");
        scene.must("bucket import @/stuck stuck/more --wait");
        scene.must("bucket import @/cold local --wait");
        scene.targetWithPolicy("offloaded");
        Files.move(scene.folder.resolve("stuck-target"), scene.folder.resolve("away"));
        scene.must("bucket import @/cold kept --wait");
        scene.must("target off-site cold");
        scene.applyPolicy("kept", "protect: { target: cold, every: 10s, history: 7d }");
        scene.await("bucket rollback kept --to 0s --plan");
        Files.write(scene.folder.resolve("idle.wasm"), HexFormat.of().parseHex(IDLE_FUNCTION));
        scene.must("function deploy --name idle @/idle.wasm");
    }

    /** These run on a pair of sites, which the test takes through a switchover and a failover. */
    static Map<String, Concluding> ofSites() {
        return byCommand(assessed("site verify", "", SiteClaims.IN_SYNC),
                assessed("site drill", "", SiteClaims.FAILOVER_READY),
                assessed("site settings credentials", "share", SiteClaims.SETTING_CHANGED),
                assessed("site promote", "--yes", SiteClaims.PROMOTED),
                assessed("site fail-back", "--yes", SiteClaims.PROMOTED),
                assessed("site settings resolve", "admin-keys/anna --keep secondary", SiteClaims.SETTING_CHANGED,
                        "admin-keys/absent --keep secondary"),
                assessed("site divergent take", "files alone/file0", SiteClaims.DIVERGENCE_RESOLVED, "files absent",
                        "files --prefix absent/"),
                assessed("site divergent drop", "files alone/file1 --yes", SiteClaims.DIVERGENCE_RESOLVED,
                        "files absent --yes", "files --prefix absent/ --yes"));
    }

    private static Map<String, Concluding> byCommand(Concluding... scenes) {
        return Stream.of(scenes).collect(Collectors.toMap(Concluding::command, scene -> scene));
    }

    /** These run in this order on four nodes. The last node has two volumes, and the bucket is in the root group. */
    static List<Concluding> ofCluster() {
        String absent = "ffffffff --wait";
        return List.of(assessed("cluster rebalance", "--wait", ClusterClaims.REBALANCED),
                assessed("cluster move", "files --to GROUP --wait", ClusterClaims.BUCKET_MOVED, "absent --to 1 --wait",
                        "files --to 99 --wait").after(
                                on -> on.values.put("GROUP",
                                        on.must("cluster groups --buckets-of 1").out().contains("files") ? "2" : "1")),
                assessed("volume drain", "VOLUME --wait", ClusterClaims.DRAINED, absent),
                assessed("volume decommission", "VOLUME --wait", ClusterClaims.DRAINED, absent),
                assessed("node drain", "NODE --wait", ClusterClaims.DRAINED, absent),
                assessed("node decommission", "NODE --wait", ClusterClaims.DRAINED, absent));
    }

    /** This runs on a node that has lost the metadata of its bucket. */
    static Concluding ofLostBucket() {
        return assessed("bucket salvage", "files", JobClaims.DONE, "absent");
    }

    static Stream<Concluding> all() {
        return Stream.of(ofOneNode(), ofRecovery(), ofSites().values(), ofCluster(), List.of(ofLostBucket()))
                .flatMap(Collection::stream);
    }

    /** These run in this order on one node. */
    static List<Concluding> ofOneNode() {
        return Stream.concat(reportsAndJobs().stream(), authoring().stream()).toList();
    }

    private static List<Concluding> reportsAndJobs() {
        return List.of(
                assessed("bucket list", "", CommandClaims.REPORT_COMPLETE),
                assessed("bucket insights", "", CommandClaims.REPORT_COMPLETE, "--bucket absent"),
                assessed("cluster audit", "", CommandClaims.REPORT_COMPLETE),
                assessed("object lost", "", CommandClaims.NOTHING_LOST),
                assessed("target cache clear", "", CommandClaims.CHANGE_COMPLETE),
                assessed("policy pause", "s3-lifecycle", CommandClaims.CHANGE_COMPLETE, "absent"),
                assessed("policy resume", "s3-lifecycle", CommandClaims.CHANGE_COMPLETE, "absent"),
                assessed("cluster upgrade finish", "--yes", ClusterClaims.UPGRADED),
                assessed("bucket import", "@/cold cold --wait", CopyClaims.IMPORTED, "@/empty nothing --yes --wait",
                        "@/cold excluded --exclude * --wait", "@/cold slow" + SLOWLY),
                assessed("bucket offload", "@/cold offloaded --yes --wait", CopyClaims.OFFLOADED,
                        "@/empty offloaded/none --yes --wait", "@/cold offloaded" + SLOWLY),
                assessed("bucket export", "cold @/back --wait", CopyClaims.EXPORTED, "cold/absent @/none --wait",
                        "local @/slow" + SLOWLY),
                assessed("bucket rollback", "kept --to 0s --key file0 --yes --wait", CommandClaims.SELECTION_CHANGED,
                        "kept --to 0s --key absent --yes --wait", "kept --to 0s --prefix absent/ --yes --wait"),
                assessed("bucket protection", "kept --wait", ProtectionClaims.BUCKET_PROTECTED, "absent", "local"),
                assessed("bucket protection", "", ProtectionClaims.ALL_PROTECTED),
                assessed("backup create", "--to cold", JobClaims.DONE, "--to absent"),
                assessed("target audit", "cold", AuditClaims.AUDITED, "absent", "stuck"),
                assessed("policy run", "cold --wait", JobClaims.DONE, "absent --wait", "stuck --wait --timeout 1s"),
                assessed("object recall", "cold/file0 --wait", JobClaims.DONE, "cold/absent --wait"),
                assessed("object recall", "cold --prefix file --yes --wait", JobClaims.SELECTION_DONE,
                        "cold --prefix absent --yes --wait", "cold --tag absent=1 --yes --wait",
                        "stuck --prefix file --yes --wait --timeout 1s"),
                assessed("function batch", "idle local --yes --wait", JobClaims.SELECTION_DONE,
                        "idle local/absent --yes --wait"),
                assessed("target evacuate", "leaving --to cold --yes --wait", JobClaims.TARGET_EMPTY, "cold --wait",
                        "stuck --to offloaded --yes --wait --timeout 1s"),
                assessed("job wait", "evacuation:leaving", JobClaims.DONE, "absent", "evacuation:stuck")
                        .after(on -> on.must("job cancel evacuation:stuck")),
                assessed("key master rotate", "", CommandClaims.CHANGE_COMPLETE));
    }

    private static List<Concluding> authoring() {
        return List.of(
                comparing("policy check", "@/cold.yaml", "@/broken.yaml", "@/absent.yaml")
                        .after(on -> on.write("broken.yaml", "apiVersion: spillway/v1\npolicy: broken\nrules: 7")),
                offline("policy test", "@/cold.yaml", "@/cold.yaml --cases @/wrong.yaml",
                        "@/cold.yaml --cases @/none.yaml",
                        "@/kept.yaml").after(on -> {
                            String head = "apiVersion: spillway/v1\npolicy: cold\ncases: ";
                            String cases = "[{ name: one, given: { size: 1KiB, created: 2026-01-01 }, at: 2026-06-01, expect: { rule: %s } }]";
                            on.write("cold.cases.yaml", head + cases.formatted("all"));
                            on.write("wrong.yaml", head + cases.formatted("none"));
                            on.write("none.yaml", head + "[]");
                        }),
                comparing("policy plan", "@/cold.yaml", "@/broken.yaml"),
                comparing("policy simulate", "@/cold.yaml --target cold=aws:us-east-1:STANDARD_IA", "@/broken.yaml"),
                comparing("policy diff", "@/cold.yaml @/cold.yaml --target cold=aws:us-east-1:STANDARD_IA",
                        "@/cold.yaml @/broken.yaml"),
                comparing("policy rollback", "local --yes", "absent --yes", "local --to 99 --yes").after(on -> {
                    on.applyPolicy("local", "rules: [{ name: first, when: object.size == 1, then: { tier: cold } }]");
                    on.applyPolicy("local", "rules: [{ name: second, when: object.size == 2, then: { tier: cold } }]");
                }),
                offline("policy survey", "@/cold", "@/absent"),
                offline("target prices check", "@/prices.yaml", "@/empty.yaml", "@/absent.yaml")
                        .after(on -> {
                            on.write("empty.yaml", "");
                            on.write("prices.yaml", """
                                    apiVersion: spillway/v1
                                    prices: aws
                                    currency: USD
                                    source: our contract
                                    date: 2026-12-01
                                    regions: { us-east-1: { classes: { GLACIER_IR: { storage: 0.0034 } } } }
                                    """);
                        }),
                comparing("function test", "idle", "absent", "idle local/absent"),
                comparing("target probe", "cold", "absent", "stuck"),
                comparing("config diff", "@/config", "@/empty --prune", "@/absent")
                        .after(on -> on.must("config export @/config")),
                assessed("object expired restore", "expiring file0", CommandClaims.SELECTION_CHANGED, "expiring absent",
                        "local --all").after(on -> {
                            on.must("bucket import @/cold expiring --wait");
                            on.applyPolicy("expiring",
                                    "rules: [{ name: all, when: object.size > 0, then: { expire: {} } }]");
                            on.must("policy run expiring --wait");
                            on.await("object expired list expiring --json",
                                    list -> Stream.of("file0", "file1").allMatch(list::contains));
                        }),
                assessed("object expired drop", "expiring file1 --yes", CommandClaims.SELECTION_CHANGED,
                        "expiring absent --yes", "local --all --yes"),
                assessed("key revoke", "KEY --yes", CommandClaims.CHANGE_COMPLETE, "SPWYABCDEFGHIJKLMNOP --yes")
                        .after(on -> on.values.put("KEY", on.field("key create --account leaked", "accessKeyId"))));
    }

    /** These run in this order on a new node, all of whose data goes to an encrypted target. */
    static List<Concluding> ofRecovery() {
        String from = "--from safe --type directory --recovery-key @/key --path @/";
        return List.of(
                assessed("key recovery check", "--recovery-key @/key", ProtectionClaims.KEY_CONFIRMED,
                        "--recovery-key @/other-key", "--recovery-key @/absent").after(on -> {
                            Files.createDirectory(on.folder.resolve("empty"));
                            on.must("node folder add --free @");
                            on.must("target add safe --type directory --path @/safe-target --save-key @/key");
                            on.write("other-key", CommandRun.of("key", "recovery", "generate").out());
                        }),
                offline("backup restore",
                        "--rehearse --master-key @/data/master.key --data @/rehearsal " + from + "safe-target",
                        "--rehearse --data @/of-nothing " + from + "empty").after(on -> {
                            on.share("share", 2, 100_000);
                            on.applyPolicy("share",
                                    "rules: [{ name: all, when: object.size > 0, then: { tier: safe } }]");
                            on.must("bucket offload @/share share --yes --wait");
                        }),
                offline("backup export", "share @/from-backup " + from + "safe-target",
                        "share/absent @/nothing " + from + "safe-target", "absent @/nothing " + from + "safe-target"),
                offline("backup list", from + "safe-target", "absent " + from + "safe-target"),
                offline("target extract", "--to @/extracted " + from + "safe-target",
                        "--to @/nothing " + from + "empty", "--to @/no-pack " + from + "safe-target absent"),
                assessed("bucket free-source",
                        "@/share share --rehearsal RECEIPT --grace 0s --accept hidden-attributes --yes --wait",
                        JobClaims.DONE,
                        "@/share share --rehearsal forged --grace 0s --yes --wait",
                        "@/empty share/none --rehearsal RECEIPT --grace 0s --yes --wait")
                        .after(on -> on.values.put("RECEIPT", Scene.fieldOf(CommandRun.of((Object[]) on.words(
                                "backup restore --json --rehearse --master-key @/data/master.key --data @/second-rehearsal "
                                        + from + "safe-target")),
                                "receipt"))),
                assessed("bucket put-back", "share @/share --yes --wait", CopyClaims.PUT_BACK,
                        "share @/share absent --yes --wait", "share @/empty --yes --wait"),
                comparing("job activity", "--wait", "--wait --timeout 1s")
                        .after(on -> on.must("bucket import @/share crawling --rate 1KB")),
                assessed("key recovery rotate", "--yes", ProtectionClaims.KEY_ROTATED),
                assessed("account shred", "default --yes", SiteClaims.ERASED, "absent --yes"));
    }
}
