package io.spillway.tier.crash;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.Generation;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.tier.fault.Failpoints.Side;
import io.spillway.tier.fault.Step;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.node.TestTarget;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The matrix for targets where small objects share packs: a process that ends at any step of a pack's life as well. */
public abstract class PackCrashMatrix extends CrashMatrix {
    private static final Duration MONTH = Duration.ofDays(31);

    /** More objects than one command names beside clients. */
    private static final int IN_TWO_PARTS = 70;

    protected PackCrashMatrix(TestTarget target) {
        super(target);
    }

    /** A part of the life of some packs. What it does can be done again after a process has ended in its middle. */
    enum Chapter {
        /** A pack is sent and its objects are released; one of them is held back at the commit. */
        MOVE(Step.PLAN, Step.ATTEMPT, Step.PUT, Step.COMMIT, Step.ABANDON, Step.SECOND_PROOF, Step.RELEASE) {
            @Override
            void begin(TestNode node, Ledger ledger) {
                // Everything is here.
            }

            @Override
            void tell(TestNode node) throws Exception {
                move(node);
                release(node);
            }
        },
        /** Beside clients a pack is committed and released in parts, and the process ends behind the first one. */
        IN_PARTS(Step.COMMIT, Step.RELEASE) {
            @Override
            void begin(TestNode node, Ledger ledger) throws Exception {
                for (int i = 0; i < IN_TWO_PARTS; i++) {
                    put(node, ledger, "tiny-" + i, 100 + i, 100 + i);
                }
            }

            @Override
            void tell(TestNode node) throws Exception {
                node.haveClients();
                MOVE.tell(node);
            }
        },
        /** The objects of a pack are recalled as one batch. One stays, so that the pack is still needed. */
        RECALL(Step.STORE, Step.RECALL) {
            @Override
            void begin(TestNode node, Ledger ledger) throws Exception {
                MOVE.tell(node);
            }

            @Override
            void tell(TestNode node) throws Exception {
                List<String> keys = node.list().stream().filter(key -> !key.equals("small-0")).toList();
                for (String key : keys) {
                    node.engine().requestedRecalls().recall(node.bucket().ref(), new ObjectKey(key), "test");
                }
                assertThat(node.settle(node.clock().instant())).isTrue();
                for (String key : keys) {
                    assertThat(copy(node, key)).as(key).isEmpty();
                }
            }
        },
        /** The target has lost a pack before the release, so its objects move anew. */
        LOSS(Step.REVOKE, Step.ATTEMPT, Step.COMMIT, Step.RELEASE) {
            @Override
            void begin(TestNode node, Ledger ledger) throws Exception {
                move(node);
                RemoteCopy copy = copy(node, "small-0").orElseThrow();
                var exact = new ExactRef(new CloudKey(copy.key().substring(TestNode.PREFIX.length())),
                        Generation.Exact.of(copy.version(), copy.etag().orElseThrow()));
                assertThat(node.cloud().delete(List.of(exact)).getFirst()).isInstanceOf(Removal.Gone.class);
            }

            @Override
            void tell(TestNode node) throws Exception {
                release(node);
                // Between an object's way back and its next move the process may have ended.
                move(node);
                release(node);
            }
        },
        /** What is alive leaves a pack with dead bytes, and that pack is removed. */
        REWRITE(Step.ATTEMPT, Step.PUT, Step.COMMIT, Step.REMOVE, Step.SETTLE) {
            @Override
            void begin(TestNode node, Ledger ledger) throws Exception {
                move(node);
                release(node);
                node.delete("small-5");
                ledger.deleted("small-5");
                collectAfter(node, TestNode.GARBAGE_GRACE);
            }

            @Override
            void tell(TestNode node) throws Exception {
                collectAfter(node, TestNode.DEAD);
                collectAfter(node, TestNode.GARBAGE_GRACE);
            }
        },
        /** The same before its time, since most of the pack is dead. */
        EARLY_REWRITE(Step.COMMIT, Step.SETTLE) {
            @Override
            void begin(TestNode node, Ledger ledger) throws Exception {
                move(node);
                release(node);
                for (String key : List.of("small-5", "small-2", "small-1", "small-4")) {
                    node.delete(key);
                    ledger.deleted(key);
                }
            }

            @Override
            void tell(TestNode node) throws Exception {
                // At unknown prices no pack in a cloud is rewritten early.
                node.knowPrices();
                collectAfter(node, TestNode.GARBAGE_GRACE);
            }
        },
        /** The target is emptied into another one. */
        EVACUATION(Step.PLAN, Step.ATTEMPT, Step.PUT, Step.UPLOAD_ID, Step.UPLOADED, Step.PROOF, Step.VERIFIED,
                Step.COMMIT, Step.BACKUP_PUT, Step.BACKUP_RECORD, Step.SECOND_PROOF, Step.RELEASE, Step.REMOVE,
                Step.SETTLE) {
            @Override
            void begin(TestNode node, Ledger ledger) throws Exception {
                move(node);
                release(node);
                node.empty(false);
            }

            @Override
            void tell(TestNode node) throws Exception {
                do {
                    assertThat(node.settle(node.clock().instant())).isTrue();
                } while (node.engine().loop().evacuate());
                node.clock().advance(TestNode.RELEASE_GRACE.plusMinutes(1));
                release(node);
                collectAfter(node, TestNode.GARBAGE_GRACE);
            }
        },
        /** A target is emptied of the copies that it shares with another one, which keeps its own. */
        COPIES(Step.ATTEMPT, Step.PUT, Step.COMMIT, Step.BACKUP_PUT, Step.BACKUP_RECORD, Step.REMOVE, Step.SETTLE) {
            @Override
            void begin(TestNode node, Ledger ledger) throws Exception {
                node.engine().runs()
                        .run(new RunRequest(node.inForce(Policies.inBoth(1)), node.clock().instant().plus(MONTH),
                                RunRequest.Reach.EVERYTHING));
                assertThat(node.settle(node.clock().instant())).isTrue();
                release(node);
                node.emptyInto("far");
            }

            @Override
            void tell(TestNode node) throws Exception {
                do {
                    assertThat(node.settle(node.clock().instant())).isTrue();
                } while (node.engine().loop().evacuate());
                // What a process has left half may have been sent anew.
                node.clock().advance(TestNode.RELEASE_GRACE.plusMinutes(1));
                release(node);
                collectAfter(node, TestNode.GARBAGE_GRACE);
            }
        };

        private final List<Step> steps;

        Chapter(Step... steps) {
            this.steps = List.of(steps);
        }

        /** What is done before, by a process that does not end. */
        abstract void begin(TestNode node, Ledger ledger) throws Exception;

        abstract void tell(TestNode node) throws Exception;
    }

    /** Tells a chapter about the node in a folder, and ends at a step. */
    static final class Halting {
        private Halting() {}

        public static void main(String[] arguments) throws Exception {
            TestNode.Setup setup = setup(HaltingProcess.target(arguments[1]));
            try (TestNode node = TestNode.open(Path.of(arguments[0]),
                    setup.withFailpoints(HaltingProcess.at(arguments[2], arguments[3])))) {
                node.inForce(Policies.archive(2));
                Chapter.valueOf(arguments[4]).tell(node);
            }
        }
    }

    /** With a clock of its own: a process that ended has taken along how far its clock was ahead. */
    private static TestNode.Setup setup(TestTarget target) {
        return TestNode.Setup.on(target).withPacks(new PackLimits(256 << 10, 100, TestNode.DEAD));
    }

    static Stream<Arguments> stepsOfPacks() {
        return Stream.of(Chapter.values()).flatMap(
                chapter -> failpoints(chapter.steps).map(at -> Arguments.of(chapter, at.get()[0], at.get()[1])));
    }

    @ParameterizedTest
    @MethodSource("stepsOfPacks")
    @Tag("faults")
    void aProcessThatEndsInThePacksLifeLosesAndLeavesNothing(Chapter chapter, Step step, Side side) throws Exception {
        end(step, side, Halting.class, before -> begin(chapter, before), chapter.name());
        try (TestNode node = TestNode.open(folder, setup(target))) {
            var ledger = new Ledger(folder.resolve("ledger"));
            node.inForce(Policies.archive(2));
            everythingReads(node, ledger);
            if (chapter == Chapter.IN_PARTS && step == Step.COMMIT && side == Side.AFTER) {
                assertThat(copy(node, "small-0")).as("of the first part").isPresent();
                assertThat(copy(node, "tiny-9")).as("of the second part").isEmpty();
            }
            node.delete("small-3");
            ledger.deleted("small-3");
            put(node, ledger, "small-4", 9, 20_000);
            chapter.tell(node);
            everythingReads(node, ledger);
            // Packs with dead bytes are written anew, and what is due then is due by the clock of the process that ended.
            for (int i = 0; i < 3; i++) {
                collectAfter(node, TestNode.DEAD);
            }
            everythingReads(node, ledger);
            assertThat(copy(node, "small-0")).isPresent();
            assertThat(packs(node)).containsExactlyInAnyOrderElementsOf(pointedTo(node));
            assertThat(notes(node)).isEmpty();
        }
    }

    private void begin(Chapter chapter, Path before) throws Exception {
        try (TestNode node = TestNode.open(before, setup(target))) {
            var ledger = new Ledger(before.resolve("ledger"));
            node.createBucket();
            for (int i = 0; i < 6; i++) {
                put(node, ledger, "small-" + i, i, 1 + i * 9_000);
            }
            put(node, ledger, "held/late", 6, 7_000);
            if (chapter == Chapter.EVACUATION || chapter == Chapter.COPIES) {
                put(node, ledger, "large", 7, 300_000);
                put(node, ledger, "larger", 8, (1 << 20) + 1000);
            }
            chapter.begin(node, ledger);
        }
    }

    private static void put(TestNode node, Ledger ledger, String key, long seed, int length) throws Exception {
        node.put(key, Ledger.bytes(seed, length));
        ledger.put(key, seed, length);
    }

    /** All are planned; then a newer version of the policy holds one of them back. */
    private static void move(TestNode node) throws Exception {
        node.engine().runs()
                .run(new RunRequest(node.inForce(Policies.everything(1)), node.clock().instant().plus(MONTH),
                        RunRequest.Reach.EVERYTHING));
        node.inForce(Policies.archive(2));
        assertThat(node.settle(node.clock().instant())).as("moves come to an end").isTrue();
    }

    private static void release(TestNode node) throws Exception {
        assertThat(node.settle(node.clock().instant().plus(MONTH))).as("releases come to an end").isTrue();
    }

    private static void collectAfter(TestNode node, Duration time) throws Exception {
        node.clock().advance(time);
        for (int i = 0; i < 3; i++) {
            node.clock().advance(TestNode.LONGEST_UPLOAD.plusHours(1));
            node.engine().collector().run();
        }
    }

    private static void everythingReads(TestNode node, Ledger ledger) throws Exception {
        Map<String, byte[]> expected = ledger.expected();
        assertThat(node.list()).containsExactlyInAnyOrderElementsOf(expected.keySet());
        for (Map.Entry<String, byte[]> object : expected.entrySet()) {
            assertThat(node.read(object.getKey())).as(object.getKey()).isEqualTo(object.getValue());
        }
    }

    private static Optional<RemoteCopy> copy(TestNode node, String key) throws ObjectStoreException {
        var pieces = node.directory().metachunks().of(node.bucket().ref(), node.candidate(key).generation());
        return switch (pieces.orElseThrow().getFirst().location()) {
            case Location.Remote(RemoteCopy copy) -> Optional.of(copy);
            case Location.Both(var _, RemoteCopy copy) -> Optional.of(copy);
            case Location.Near _ -> Optional.empty();
        };
    }

    /** All versions in all targets, each with the target that it is in. */
    private static List<String> packs(TestNode node) throws CloudException {
        List<String> packs = new ArrayList<>();
        for (CloudStore store : List.of(node.cloud(), node.deep(), node.far())) {
            String target = store == node.cloud() ? "cold " : store == node.deep() ? "deep " : "far ";
            store.list("", ListCursor.START, 1000).items().stream().map(item -> item.key().value())
                    .filter(key -> key.endsWith(".pack")).forEach(key -> packs.add(target + key));
        }
        return packs;
    }

    private static Set<String> pointedTo(TestNode node) throws ObjectStoreException {
        Set<String> keys = new HashSet<>();
        for (String key : node.list()) {
            copy(node, key).ifPresent(copy -> {
                List<String> members = TargetRecords.members(copy.target());
                // Keys of pairs have no prefix.
                String name = members.size() > 1 ? copy.key() : copy.key().substring(TestNode.PREFIX.length());
                members.forEach(member -> keys.add(member + " " + name));
            });
        }
        return keys;
    }

    private static List<GarbageNote> notes(TestNode node) throws ObjectStoreException {
        return node.directory().garbage()
                .dueNotes(node.bucket().ref(), node.clock().instant().plus(Duration.ofDays(36_500)),
                        Optional.empty(), 1000)
                .stream().filter(note -> !(note instanceof GarbageNote.LocalChunks)).toList();
    }
}
