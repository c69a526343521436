package io.spillway.tier.crash;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.tier.fault.Failpoints.Side;
import io.spillway.tier.fault.Step;
import io.spillway.tier.node.FolderTarget;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The crash matrix in a bucket that keeps versions: they change while they are on their way to the target, or there. Versioning is
 * suspended and enabled again in between, so some of them are {@code null}.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("faults")
final class VersionsCrashMatrixIT {
    private static final Duration MONTH = Duration.ofDays(31);
    /** Those that the story comes to after the first versions have changed. */
    private static final List<Step> STEPS = List.of(Step.ATTEMPT, Step.PUT, Step.UPLOADED, Step.PROOF, Step.VERIFIED,
            Step.COMMIT, Step.BACKUP_COPY, Step.BACKUP_PUT, Step.BACKUP_RECORD, Step.SECOND_PROOF, Step.RELEASE,
            Step.REMOVE, Step.SETTLE);

    @TempDir
    static Path room;
    private static Endings endings;

    @TempDir
    Path folder;

    /** Tells the story, and ends at a step. */
    static final class Halting {
        private final TestNode node;
        private final Ledger ledger;

        private Halting(TestNode node, Ledger ledger) {
            this.node = node;
            this.ledger = ledger;
        }

        public static void main(String[] arguments) throws Exception {
            Path folder = Path.of(arguments[0]);
            TestNode.Setup setup = TestNode.Setup.on(HaltingProcess.target(arguments[1]))
                    .withFailpoints(HaltingProcess.at(arguments[2], arguments[3]));
            try (TestNode node = TestNode.open(folder, setup)) {
                new Halting(node, new Ledger(folder.resolve("ledger"))).tell();
            }
        }

        private void tell() throws Exception {
            node.createBucket();
            set(Versioning.ENABLED);
            var planned = new Former("planned");
            var committed = new Former("committed");
            var released = new Former("released");
            node.engine().runs()
                    .run(new RunRequest(node.inForce(Policies.archive(2)), node.clock().instant().plus(MONTH),
                            RunRequest.Reach.EVERYTHING));
            planned.change();
            assertThat(node.settle(node.clock().instant())).as("moves come to an end").isTrue();
            committed.change();
            assertThat(node.settle(node.clock().instant().plus(MONTH))).as("releases come to an end").isTrue();
            released.change();
            node.clock().advance(TestNode.GARBAGE_GRACE.plusHours(1));
            node.engine().collector().run();
        }

        private void set(Versioning versioning) throws Exception {
            node.cluster().store().setVersioning(node.context(), TestNode.BUCKET, versioning);
        }

        /** Objects that change at one stage of their move, each in another way. */
        private final class Former {
            private final String stage;
            private final VersionId removed;

            Former(String stage) throws Exception {
                this.stage = stage;
                put("overwritten", 1, 150_000);
                put("deleted", 2, 2_000);
                put("back", 3, 3_000);
                removed = put("removed", 4, 4_000);
                put("named", 7, 7_000);
                set(Versioning.SUSPENDED);
                put("null/former", 8, 180_000);
                put("null/overwritten", 9, 9_000);
                put("null/deleted", 10, 10_000);
                put("null/removed", 11, 110_000);
                set(Versioning.ENABLED);
            }

            void change() throws Exception {
                synchronized (Endings.STANDSTILL) {
                    put("overwritten", 5, 5_000);
                    delete("deleted");
                    VersionId marker = delete("back");
                    remove("back", marker);
                    ledger.put(stage + "/back", 3, 3_000);
                    put("removed", 6, 6_000);
                    remove("removed", removed);
                    ledger.deleted(Ledger.version(stage + "/removed", removed));
                    put("null/former", 12, 2_000);
                    ledger.put(Ledger.version(stage + "/null/former", VersionId.NULL), 8, 180_000);
                    put("null/removed", 13, 3_000);
                    remove("null/removed", VersionId.NULL);
                    set(Versioning.SUSPENDED);
                    put("null/overwritten", 14, 4_000);
                    delete("null/deleted");
                    put("named", 15, 5_000);
                    set(Versioning.ENABLED);
                }
            }

            private VersionId put(String name, long seed, int length) throws Exception {
                String key = stage + "/" + name;
                VersionId id = node.put(key, Ledger.bytes(seed, length)).publicId().orElseThrow();
                ledger.put(key, seed, length);
                if (!id.equals(VersionId.NULL)) {
                    ledger.put(Ledger.version(key, id), seed, length);
                }
                return id;
            }

            private VersionId delete(String name) throws Exception {
                ObjectRef ref = TestNode.ref(stage + "/" + name);
                VersionId marker = node.cluster().store().delete(node.context(), ref, WriteCondition.ALWAYS).publicId()
                        .orElseThrow();
                ledger.deleted(stage + "/" + name);
                return marker;
            }

            private void remove(String name, VersionId exact) throws Exception {
                node.cluster().store().delete(node.context(), TestNode.ref(stage + "/" + name).atVersion(exact),
                        WriteCondition.ALWAYS);
            }
        }
    }

    static Stream<Arguments> afterEach() {
        return CrashMatrix.failpoints(STEPS).filter(point -> point.get()[1] == Side.AFTER);
    }

    static Stream<Arguments> beforeEach() {
        return CrashMatrix.failpoints(STEPS).filter(point -> point.get()[1] == Side.BEFORE);
    }

    /** Told once for all steps. */
    @BeforeAll
    static void tell() throws Exception {
        endings = new Endings(Halting.class, Files.createDirectory(room.resolve("node")), room);
    }

    @ParameterizedTest
    @MethodSource("afterEach")
    void aProcessThatEndsAmongVersionsLosesNone(Step step, Side side) throws Exception {
        endings.bring(step, side, folder);
        CrashMatrix.recoverAndAudit(folder, new FolderTarget());
    }

    @ParameterizedTest
    @MethodSource("beforeEach")
    @Tag("faults") // Most of it is what the step before has left.
    void norDoesOneThatEndsBeforeAStep(Step step, Side side) throws Exception {
        aProcessThatEndsAmongVersionsLosesNone(step, side);
    }
}
