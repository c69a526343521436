package io.spillway.tier.crash;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.spillway.tier.fault.Failpoints.Side;
import io.spillway.tier.fault.Step;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.node.TestTarget;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * For each step of the engine, and each side of it: a process of its own ends there without a word, the node is opened
 * again, recovers, and is audited. A step that the story does not lead to fails the test. Some points at a time, since
 * much of a recovery is waiting.
 */
@Execution(ExecutionMode.CONCURRENT)
public abstract class CrashMatrix {
    private static final Duration MONTH = Duration.ofDays(31);

    @TempDir
    Path folder;

    final TestTarget target;

    /** A process of its own opens a target of the same class. */
    protected CrashMatrix(TestTarget target) {
        this.target = target;
    }

    /** Where the node is, and what its target needs to know. */
    protected final Path folder() {
        return folder;
    }

    /** Something that has happened to the node in a folder. */
    interface Before {
        void happens(Path folder) throws Exception;
    }

    /**
     * Brings into the folder what a process leaves there that ends at a step.
     *
     * @param story the class that the process runs, see {@link HaltingProcess}
     * @param before what the story goes on from
     * @param more what the class is told besides; it says which story it is
     */
    void end(Step step, Side side, Class<?> story, Before before, String... more) throws Exception {
        before.happens(folder);
        int code = HaltingProcess.run(story, folder, target, step, side, more);
        assertThat(code).as(Files.readString(folder.resolve("output"))).isEqualTo(HaltingProcess.HALTED);
    }

    @ParameterizedTest
    @MethodSource("failpoints")
    void aProcessThatEndsAtAStepLosesNothing(Step step, Side side) throws Exception {
        end(step, side, HaltingProcess.class, _ -> {});
        recoverAndAudit(folder, target);
    }

    static Stream<Arguments> failpoints() {
        return failpoints(List.of(Step.values()));
    }

    static Stream<Arguments> failpoints(List<Step> steps) {
        return steps.stream().flatMap(step -> Stream.of(Side.values()).map(side -> Arguments.of(step, side)));
    }

    /** Without a halt, so that the matrix cannot pass because the story itself is broken or ends early. */
    @Test
    void theStoryLeavesNothingBehindWhenNobodyStopsIt() throws Exception {
        try (TestNode node = TestNode.open(folder, TestNode.Setup.on(target))) {
            var ledger = new Ledger(folder.resolve("ledger"));
            new Story(node, ledger).tell();
            var audit = new Audit(node, ledger.expected());
            audit.objectsAreWhole();
            audit.pointersAreWhole();
            audit.nothingButWhatIsNeededIsLeft();
        }
    }

    /** Opens the node of a process that has ended, and holds it to the ledger until nothing is left to do. */
    static void recoverAndAudit(Path folder, TestTarget target) throws Exception {
        Map<String, byte[]> expected = new Ledger(folder.resolve("ledger")).expected();
        try (TestNode node = TestNode.open(folder, TestNode.Setup.on(target))) {
            var audit = new Audit(node, expected);
            audit.objectsAreWhole();
            audit.remoteBytesStand();
            audit.everyRemoteObjectHasAnOwner();
            node.inForce(Policies.archive(2));
            // An interrupted recall is abandoned in one commit and planned again in the next. In between, the node has
            // no open intent, and would count as settled.
            node.workUntil(() -> !audit.hasUnresumedRecall());
            assertThat(node.settle(node.clock().instant())).as("recovery comes to an end").isTrue();
            audit.objectsAreWhole();
            audit.remoteBytesStand();
            audit.everyRemoteObjectHasAnOwner();
            assertThat(node.settle(node.clock().instant().plus(MONTH))).as("releases come to an end").isTrue();
            audit.objectsAreWhole();
            audit.pointersAreWhole();
            audit.everyRemoteObjectHasAnOwner();
            collectEverything(node);
            audit.objectsAreWhole();
            audit.pointersAreWhole();
            audit.nothingButWhatIsNeededIsLeft();
        }
    }

    private static void collectEverything(TestNode node) throws Exception {
        node.clock().advance(TestNode.GARBAGE_GRACE.multipliedBy(4));
        for (int i = 0; i < 3; i++) {
            node.engine().collector().run();
            node.clock().advance(TestNode.LONGEST_UPLOAD.plusHours(1));
        }
    }
}
