package io.spillway.appliance.architecture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.spillway.admin.AdminClient;
import io.spillway.appliance.node.NodeRestore;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.directory.engine.RootQueries;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

/** The house of docs/internals/architecture.md: who may know whom, ourselves and the libraries. */
@ArchTag("slow")
@AnalyzeClasses(packages = "io.spillway", importOptions = {ImportOption.DoNotIncludeTests.class})
class ArchitectureTest {
    @ArchTest
    static final ArchRule EVERY_CLASS_BELONGS_TO_A_MODULE = classes().should(new ArchCondition<>("be in a module") {
        @Override
        public void check(JavaClass type, ConditionEvents events) {
            events.add(new SimpleConditionEvent(type, Module.of(type).isPresent(),
                    type.getFullName()
                            + " is in no module of this test; name its module here and in docs/internals/architecture.md"));
        }
    });

    @ArchTest
    static final ArchRule ARROWS_POINT_ONE_WAY = classes()
            .should(new ArchCondition<>("know only what their module may") {
                @Override
                public void check(JavaClass type, ConditionEvents events) {
                    Module.of(type)
                            .ifPresent(module -> type.getDirectDependenciesFromSelf().forEach(dependency -> Module
                                    .of(dependency.getTargetClass())
                                    .filter(other -> !module.mayKnow(other))
                                    .ifPresent(other -> events
                                            .add(SimpleConditionEvent.violated(type,
                                                    module + " knows " + other + ": "
                                                            + dependency.getDescription())))));
                }
            });

    @ArchTest
    static final ArchRule NO_PACKAGE_CYCLES = slices().matching("io.spillway.(**)").should().beFreeOfCycles();

    /** These classes are public only because the subjects of a bucket's file use each other. */
    @ArchTest
    static final ArchRule TABLES_STAY_IN_THE_BUCKETS_FILE = noClasses().that()
            .resideOutsideOfPackage("io.spillway.cluster.directory.container..").should()
            .dependOnClassesThat(describe("change a bucket's rows",
                    type -> type.getName().startsWith("io.spillway.cluster.directory.container.")
                            && type.getSimpleName().matches("Transaction|Header|(?!Operation).*Table")));

    /** The training is a client of the S3 door from outside; nothing of the SDK reaches the appliance through it. */
    @ArchTest
    static final ArchRule AWS_STAYS_IN_ITS_CONNECTORS = only("software.amazon..", "io.spillway.cloud.s3..",
            "io.spillway.cloud.ec2..", "io.spillway.transfer.s3..",
            "io.spillway.appliance.training..");

    @ArchTest
    static final ArchRule BACKBLAZE_STAYS_IN_ITS_CONNECTOR = only("com.backblaze..", "io.spillway.cloud.b2..");

    @ArchTest
    static final ArchRule AZURE_STAYS_IN_ITS_CONNECTOR = only("com.azure..", "io.spillway.cloud.azure..");

    @ArchTest
    static final ArchRule RATIS_STAYS_IN_THE_LOG = only("org.apache.ratis..", "io.spillway.cluster.directory.raft");

    @ArchTest
    static final ArchRule SQLITE_STAYS_IN_ITS_PACKAGE = only("org.sqlite..", "io.spillway.cluster.directory.sqlite");

    /** All other code takes a port. A node and a restore open the engine, and wire its first callers. */
    @ArchTest
    static final ArchRule ONLY_WIRING_KNOWS_THE_DIRECTORY_ENGINE = noClasses().that()
            .resideOutsideOfPackages("io.spillway.cluster.directory.engine..", "io.spillway.appliance.wiring",
                    "io.spillway.bench..")
            .and().doNotBelongToAnyOf(ClusterNode.class, NodeRestore.class)
            .should().dependOnClassesThat().areAssignableTo(RootQueries.class);

    @ArchTest
    static final ArchRule ZSTD_STAYS_IN_THE_PACKS = only("com.github.luben..", "io.spillway.tier.pack..");

    @ArchTest
    static final ArchRule MICRONAUT_STAYS_IN_WIRING_AND_PAGES = only("io.micronaut..", "io.spillway.admin..",
            "io.spillway.appliance..", "io.spillway.dashboard..");

    /** The administration server is Micronaut's, which leaves the limits of its connections to a handler of ours. */
    @ArchTest
    static final ArchRule NETTY_STAYS_IN_SERVERS = only("io.netty..", "io.spillway.gateway.s3..",
            "io.spillway.cluster.link..",
            "io.spillway.appliance.admin..");

    @ArchTest
    static final ArchRule MICROMETER_STAYS_IN_THE_METRICS = only("io.micrometer..", "io.spillway.appliance.metrics..");

    @ArchTest
    static final ArchRule NIMBUS_STAYS_IN_SINGLE_SIGN_ON = only("com.nimbusds..", "io.spillway.identity.sso..");

    @ArchTest
    static final ArchRule UNBOUNDID_STAYS_IN_SINGLE_SIGN_ON = only("com.unboundid..", "io.spillway.identity.sso..");

    @ArchTest
    static final ArchRule SMBJ_STAYS_IN_ITS_PACKAGE = only("com.hierynomus..", "io.spillway.share.smb..");

    @ArchTest
    static final ArchRule JFUSE_STAYS_IN_THE_MOUNT = only("org.cryptomator..", "io.spillway.mount");

    @ArchTest
    static final ArchRule CEL_STAYS_IN_THE_POLICIES = only("dev.cel..", "io.spillway.policy..");

    @ArchTest
    static final ArchRule CHICORY_STAYS_IN_THE_SANDBOX = only("com.dylibso..", "io.spillway.functions.sandbox..");

    @ArchTest
    static final ArchRule NAMES_SAY_WHAT_A_THING_IS = noClasses()
            .should(new ArchCondition<>("be named Manager, Helper, Utils, Impl, Facade, Data or Info") {
                @Override
                public void check(JavaClass type, ConditionEvents events) {
                    boolean banned = type.getSimpleName().matches(".*(Manager|Helper|Utils?|Impl|Facade|Data|Info)");
                    events.add(
                            new SimpleConditionEvent(type, banned, type.getFullName() + " says a role, not a thing"));
                }
            });

    @ArchTest
    static final ArchRule ADMIN_CALLS_ARE_TYPED = noClasses().that().resideOutsideOfPackage("io.spillway.admin..")
            .should().callMethodWhere(describe("an untyped request",
                    call -> call.getTargetOwner().isEquivalentTo(AdminClient.class)
                            && call.getName().matches("get|post|delete")));

    @ArchTest
    static final ArchRule ONLY_THE_VERIFIER_MAKES_PROOFS = noClasses().that()
            .doNotHaveFullyQualifiedName("io.spillway.tier.release.CopyVerifier$VerifiedCopy").should()
            .implement("io.spillway.cluster.api.transition.CopyProof");

    /** Other code asks for a named feature. */
    @ArchTest
    static final ArchRule ONLY_MIGRATIONS_NAME_A_FORMAT_LEVEL = noClasses().that()
            .haveNameNotMatching(".*\\.(FormatLevel|FormatFeature|ReplayRule|ContainerSchema|NamespaceSchema)").should()
            .accessFieldWhere(describe("is a numbered level",
                    access -> access.getTargetOwner().isEquivalentTo(FormatLevel.class)
                            && access.getName().matches("V\\d+")));

    @ArchTest
    static final ArchRule NO_JAVA_SERIALISATION = noClasses().should().dependOnClassesThat()
            .haveFullyQualifiedName("java.io.ObjectInputStream");

    /** A larger module has more than one subject. */
    @ArchTest
    static void noModuleHasMoreThan30000Lines(JavaClasses unused) throws IOException {
        Map<Path, Long> lines = new HashMap<>();
        try (Stream<Path> sources = Files.find(Path.of(".."), 4, (path, _) -> path.endsWith("src/main"))) {
            for (Path module : sources.toList()) {
                for (Path file : FileTrees.walk(module)) {
                    if (file.toString().endsWith(".java")) {
                        lines.merge(module, (long) Files.readAllLines(file).size(), Long::sum);
                    }
                }
            }
        }
        assertThat(lines).hasSizeGreaterThan(30)
                .allSatisfy((module, count) -> assertThat(count).as("%s", module).isLessThanOrEqualTo(30_000));
    }

    private static ArchRule only(String library, String... homes) {
        // A prefix is compared several times faster than ArchUnit's pattern, and this runs for every dependency.
        String prefix = library.substring(0, library.length() - 1);
        return noClasses().that().resideOutsideOfPackages(homes).should()
                .dependOnClassesThat(describe("reside in " + library, type -> type.getName().startsWith(prefix)));
    }
}
