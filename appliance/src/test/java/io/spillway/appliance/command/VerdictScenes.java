package io.spillway.appliance.command;

import java.nio.file.Files;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.verdict.AuditClaims;
import io.spillway.cluster.api.verdict.Claim;
import io.spillway.cluster.api.verdict.ClusterClaims;
import io.spillway.cluster.api.verdict.CommandClaims;
import io.spillway.cluster.api.verdict.CopyClaims;
import io.spillway.cluster.api.verdict.JobClaims;
import io.spillway.cluster.api.verdict.ProtectionClaims;
import io.spillway.cluster.api.verdict.SiteClaims;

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
            site add, site invite, site set-endpoint, site remove, site replicate, site status, site divergent list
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

    /**
     * These conclude from local files or from a sum of answers, or need machines that one process lacks. The named test
     * has their scenes; their claims are tried here like all others.
     */
    static final Map<String, String> ELSEWHERE = Stream.of("""
            job activity: TierRoutesTest
            config diff: ConfigFolderIT
            bucket free-source: FreeSourceTest
            bucket put-back: FreeSourceTest
            bucket salvage: SalvageCommandIT
            object expired drop: ExpiryIT
            object expired restore: ExpiryIT
            function test: FunctionsIT
            target probe: ClientCommandTest
            target extract: PackExtractTest
            target prices check: BillCommandsTest
            policy survey: PolicySurveyTest
            policy check: PolicyAuthorTest
            policy plan: PolicyAuthorTest
            policy test: PolicyAuthorTest
            policy simulate: BillCommandsTest
            policy diff: BillCommandsTest
            policy rollback: PolicyAuthorTest
            backup restore: RestoreCommandTest
            site launch: RentedSiteIT
            site settings credentials: SiteSettingsIT
            site fail-back: SecondSiteIT
            site divergent drop: SecondSiteIT
            site divergent take: SecondSiteIT
            site settings resolve: SiteSettingsIT
            account shred: EncryptionKeysIT
            key revoke: IamIT
            key recovery check: EncryptionKeysIT
            key recovery rotate: EncryptionKeysIT
            cluster move: ScaleOutIT
            cluster rebalance: ScaleOutIT
            node decommission: ScaleOutIT
            node drain: ScaleOutIT
            node doctor: DoctorTest
            volume decommission: JobsIT
            volume drain: JobsIT
            """.strip().split("\n")).map(line -> line.split(": ", 2))
            .collect(Collectors.toMap(line -> line[0], line -> line[1]));

    private static final String SLOWLY = " --rate 1KB --wait --timeout 1s";
    /** (module (memory (export "memory") 1) (func (export "_start"))) */
    private static final String IDLE_FUNCTION = "0061736d01000000010401600000030201000503010001071302066d656d6f7279"
            + "0200065f737461727400000a040102000b";

    /**
     * A command that exits with 0 for its arguments.
     *
     * @param faults arguments with which its scope is empty, or its job does not finish
     */
    record Concluding(String command, String arguments, Claim claim, List<String> faults) {
        @Override
        public String toString() {
            return command + " " + claim.id();
        }
    }

    private VerdictScenes() {}

    private static Concluding scene(String command, String arguments, Claim claim, String... faults) {
        return new Concluding(command, arguments, claim, List.of(faults));
    }

    /** The target of the bucket {@code stuck} is unreachable, so that no work with it finishes. */
    static void prepare(Scene scene) throws Exception {
        Files.createDirectory(scene.folder.resolve("empty"));
        scene.must("node folder add @");
        scene.must("node folder add --export @");
        for (String name : List.of("cold", "leaving", "stuck")) {
            scene.tieredImport(name, 3, 100_000);
        }
        scene.must("policy delete leaving --yes");
        scene.must("bucket import @/stuck stuck/more --wait");
        scene.must("bucket import @/cold local --wait");
        scene.targetWithPolicy("offloaded");
        Files.move(scene.folder.resolve("stuck-target"), scene.folder.resolve("away"));
        scene.must("bucket import @/cold kept --wait");
        Files.writeString(scene.folder.resolve("kept.yaml"), """
                apiVersion: spillway/v1
                policy: kept
                applies: { containers: [kept] }
                protect: { target: cold, every: 10s, history: 7d }
                """);
        scene.must("target off-site cold");
        scene.must("policy apply --yes @/kept.yaml");
        scene.await("bucket rollback kept --to 0s --plan");
        Files.write(scene.folder.resolve("idle.wasm"), HexFormat.of().parseHex(IDLE_FUNCTION));
        scene.must("function deploy --name idle @/idle.wasm");
    }

    static List<Concluding> all() {
        return List.of(
                scene("bucket list", "", CommandClaims.REPORT_COMPLETE),
                scene("bucket insights", "", CommandClaims.REPORT_COMPLETE, "--bucket absent"),
                scene("cluster audit", "", CommandClaims.REPORT_COMPLETE),
                scene("object lost", "", CommandClaims.NOTHING_LOST),
                scene("target cache clear", "", CommandClaims.CHANGE_COMPLETE),
                scene("policy pause", "s3-lifecycle", CommandClaims.CHANGE_COMPLETE, "absent"),
                scene("policy resume", "s3-lifecycle", CommandClaims.CHANGE_COMPLETE, "absent"),
                scene("cluster upgrade finish", "--yes", ClusterClaims.UPGRADED),
                scene("bucket import", "@/cold cold --wait", CopyClaims.IMPORTED, "@/empty nothing --yes --wait",
                        "@/cold excluded --exclude * --wait", "@/cold slow" + SLOWLY),
                scene("bucket offload", "@/cold offloaded --yes --wait", CopyClaims.OFFLOADED,
                        "@/empty offloaded/none --yes --wait", "@/cold offloaded" + SLOWLY),
                scene("bucket export", "cold @/back --wait", CopyClaims.EXPORTED, "cold/absent @/none --wait",
                        "local @/slow" + SLOWLY),
                scene("bucket rollback", "kept --to 0s --key file0 --yes --wait", CommandClaims.SELECTION_CHANGED,
                        "kept --to 0s --key absent --yes --wait", "kept --to 0s --prefix absent/ --yes --wait"),
                scene("bucket protection", "kept --wait", ProtectionClaims.BUCKET_PROTECTED, "absent", "local"),
                scene("bucket protection", "", ProtectionClaims.ALL_PROTECTED),
                scene("backup create", "--to cold", JobClaims.DONE, "--to absent"),
                scene("target audit", "cold", AuditClaims.AUDITED, "absent", "stuck"),
                scene("policy run", "cold --wait", JobClaims.DONE, "absent --wait", "stuck --wait --timeout 1s"),
                scene("object recall", "cold/file0 --wait", JobClaims.DONE, "cold/absent --wait"),
                scene("object recall", "cold --prefix file --yes --wait", JobClaims.SELECTION_DONE,
                        "cold --prefix absent --yes --wait", "cold --tag absent=1 --yes --wait",
                        "stuck --prefix file --yes --wait --timeout 1s"),
                scene("function batch", "idle local --yes --wait", JobClaims.SELECTION_DONE,
                        "idle local/absent --yes --wait"),
                scene("target evacuate", "leaving --to cold --yes --wait", JobClaims.TARGET_EMPTY, "cold --wait",
                        "stuck --to offloaded --yes --wait --timeout 1s", "stuck --pause --wait",
                        "stuck --stop --wait"),
                scene("job wait", "evacuation:leaving", JobClaims.DONE, "absent", "evacuation:stuck"),
                scene("key master rotate", "", CommandClaims.CHANGE_COMPLETE));
    }

    /** These run in this order on a pair of sites. */
    static List<Concluding> ofSites() {
        return List.of(scene("site verify", "", SiteClaims.IN_SYNC), scene("site drill", "", SiteClaims.FAILOVER_READY),
                scene("site promote", "--yes", SiteClaims.PROMOTED));
    }
}
