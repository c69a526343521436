package io.spillway.tier.engine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.CopyRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.transition.GarbageNote.RemoteAttempt;
import io.spillway.cluster.api.transition.GarbageNote.RemoteBytes;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The engine on a real node, and what targets and clients do to it. */
@Tag("slow")
class EngineFaultsTest extends EngineScenario {
    @Test
    void aRunCountsWhatIsDueAtItsInstant() throws Exception {
        RunReport today = run(now(), RunRequest.Reach.EVERYTHING);
        assertThat(today.rules().getLast().matched()).isZero();
        assertThat(node.candidate("k").intended()).isFalse();
        RunReport ahead = run(monthAhead(), RunRequest.Reach.EVERYTHING);
        assertThat(ahead.rules().getLast()).extracting(RunReport.RuleCount::due, RunReport.RuleCount::dueBytes,
                RunReport.RuleCount::planned).containsExactly(1L, (long) BYTES.length, 1L);
    }

    @Test
    void aTieredObjectReadsTheSameAndShowsItsClass() throws Exception {
        String etag = node.stat("k").etag();
        tier();
        assertThat(location()).isInstanceOf(Location.Both.class);
        assertThat(node.stat("k").storageClass()).isEqualTo("STANDARD");
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(location()).isInstanceOf(Location.Remote.class);
        assertThat(node.stat("k")).extracting("etag", "storageClass").containsExactly(etag, "COLD");
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    @Test
    void nobodyWaitsForTheMovesOfAnotherPolicy() throws Exception {
        faults.onPut((_, _, _, _, _) -> {
            throw new CloudException.Unavailable("not now", Duration.ofMinutes(5));
        });
        run(monthAhead(), RunRequest.Reach.EVERYTHING);

        assertThat(node.engine().loop().awaitRunMoves("archive", now(), Duration.ofMillis(50))).isFalse();
        assertThat(node.engine().loop().awaitRunMoves("another", now(), Duration.ofMinutes(1))).isTrue();
    }

    @Test
    void aSecondRunHasNothingToDo() throws Exception {
        tier();
        assertThat(run(monthAhead(), RunRequest.Reach.EVERYTHING).rules().getLast().planned()).isZero();
    }

    @Test
    void aTimeOutOfAPutThatTookEffectIsFoundUnderItsKey() throws Exception {
        faults.onNextPut((store, key, source, condition, journal) -> {
            store.put(key, source, condition, journal);
            throw new CloudException.OutcomeUnknown("no answer");
        });
        tier();
        assertThat(location()).isInstanceOf(Location.Both.class);
        assertThat(notes()).isEmpty();
        assertThat(remoteKeys()).hasSize(1).allMatch(key -> key.endsWith("-1.pack"));
    }

    /** As after a crash between the object's name and the removal of its upload. */
    @Test
    void anUploadThatIsLeftBehindItsObjectGoesWhenTheObjectIsFound() throws Exception {
        var broken = new CloudSource() {
            @Override
            public long length() {
                return 8 << 20;
            }

            @Override
            public String crc32c() {
                return "0".repeat(16);
            }

            @Override
            public InputStream open(long offset) throws IOException {
                throw new IOException("broken off");
            }
        };
        faults.onNextPut((store, key, source, condition, journal) -> {
            store.put(key, source, condition, journal);
            assertThatThrownBy(() -> store.put(key, broken, condition, new InMemoryUploadJournal()))
                    .hasMessageContaining("broken off");
            assertThat(store.uploads("", ListCursor.START, 10).uploads()).hasSize(1);
            throw new CloudException.OutcomeUnknown("no answer");
        });

        tier();

        assertThat(node.cloud().uploads("", ListCursor.START, 10).uploads()).isEmpty();
        assertThat(remoteKeys()).hasSize(1).allMatch(key -> key.endsWith("-1.pack"));
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    @Test
    void aTimeOutOfAPutWithoutEffectLeadsToAnotherKeyAndANote() throws Exception {
        faults.onNextPut((_, _, _, _, _) -> {
            throw new CloudException.OutcomeUnknown("no answer");
        });
        tier();
        assertThat(remoteKeys()).hasSize(1).allMatch(key -> key.endsWith("-2.pack"));
        assertThat(notes()).singleElement().isInstanceOfSatisfying(RemoteAttempt.class,
                note -> assertThat(note.remoteKey()).endsWith("-1.pack"));
    }

    @Test
    void aPutThatArrivesAfterItsKeyWasSeenAbsentIsCollectedAndHurtsNothing() throws Exception {
        var late = new ArrayList<ClientCalls>();
        faults.onNextPut((store, key, source, condition, journal) -> {
            late.add(() -> store.put(key, source, condition, journal));
            throw new CloudException.OutcomeUnknown("no answer");
        });
        tier();
        node.engine().collector().run();
        assertThat(notes()).singleElement().isInstanceOfSatisfying(RemoteAttempt.class,
                note -> assertThat(note.absentSince()).isPresent());
        late.getFirst().run();
        assertThat(remoteKeys()).hasSize(2);
        for (int i = 0; i < 2; i++) {
            node.clock().advance(TestNode.LONGEST_UPLOAD.plusHours(1));
            node.engine().collector().run();
        }
        assertThat(remoteKeys()).hasSize(1).allMatch(key -> key.endsWith("-2.pack"));
        assertThat(notes()).isEmpty();
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    @Test
    void aHoldThatComesBeforeTheCommitStopsIt() throws Exception {
        node.put("held/k", OTHER);
        node.engine().runs()
                .run(new RunRequest(node.inForce(Policies.everything(1)), monthAhead(), RunRequest.Reach.EVERYTHING));
        node.inForce(Policies.archive(2));
        assertThat(node.settle(now())).isTrue();
        assertThat(node.candidate("held/k").target()).isEmpty();
        assertThat(location()).isInstanceOf(Location.Both.class);
    }

    @Test
    void anObjectOverwrittenDuringItsUploadIsNotSwitched() throws Exception {
        duringUpload(() -> node.put("k", OTHER));
        tier();
        assertThat(location()).isInstanceOf(Location.Local.class);
        assertThat(node.read("k")).isEqualTo(OTHER);
        assertThat(notes()).anyMatch(RemoteAttempt.class::isInstance);
    }

    @Test
    void anObjectDeletedDuringItsUploadStaysDeleted() throws Exception {
        duringUpload(() -> node.delete("k"));
        tier();
        assertThatThrownBy(() -> node.read("k")).isInstanceOf(ObjectStoreException.NoSuchKey.class);
        assertThat(notes()).anyMatch(RemoteAttempt.class::isInstance);
    }

    @Test
    void equalBytesWrittenAgainAreAnotherObject() throws Exception {
        duringUpload(() -> {
            node.put("k", OTHER);
            node.put("k", BYTES);
        });
        tier();
        assertThat(location()).isInstanceOf(Location.Local.class);
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    private void copy(String from, String to) throws ObjectStoreException {
        node.cluster().store().copy(node.context(), new CopyRequest(TestNode.ref(from), TestNode.BUCKET,
                new ObjectKey(to), Optional.empty(), Set.of(), Optional.empty(), WriteCondition.ALWAYS));
    }

    @Test
    void aCopyThatIsMadeDuringTheUploadOutlivesTheLocalBytesOfItsSource() throws Exception {
        duringUpload(() -> copy("k", "held/copy"));
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(location()).isInstanceOf(Location.Remote.class);
        node.delete("k");
        collectPastTheGrace();
        assertThat(node.read("held/copy")).isEqualTo(BYTES);
    }

    @Test
    void anObjectThatACopyReplacesDuringItsUploadIsNotSwitched() throws Exception {
        node.put("held/other", OTHER);
        duringUpload(() -> copy("held/other", "k"));
        tier();
        assertThat(location()).isInstanceOf(Location.Local.class);
        assertThat(node.read("k")).isEqualTo(OTHER);
    }

    /** Reads do not wait for what only keeps objects from arriving. */
    @Test
    void clientsReadFromATargetThatIsPausedBecauseItRefusesWrites() throws Exception {
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(location()).isInstanceOf(Location.Remote.class);
        node.put("later", OTHER);
        faults.onPut((_, _, _, _, _) -> {
            throw new CloudException.Refused("writing", "its quota is used up");
        });
        run(monthAhead(), RunRequest.Reach.EVERYTHING);
        node.workUntil(() -> node.engine().alarms().stream().anyMatch(alarm -> alarm.message().contains("paused")));

        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    /** Its bytes are where they were, and what stands beside them is new. */
    @Test
    void newAttributesDuringTheUploadStayAndTheObjectIsReadRight() throws Exception {
        duringUpload(() -> {
            var ref = ObjectRef.current(TestNode.BUCKET, new ObjectKey("k"));
            node.cluster().store().copy(node.context(), new CopyRequest(ref, TestNode.BUCKET, ref.key(),
                    Optional.of(new ObjectAttributes(Map.of("content-type", "text/new"), Map.of("colour", "red"))),
                    Set.of(), Optional.empty(), WriteCondition.ALWAYS));
        });

        tier();

        assertThat(node.stat("k").attributes().metadata()).containsEntry("colour", "red");
        assertThat(node.read("k")).isEqualTo(BYTES);
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(location()).isInstanceOf(Location.Remote.class);
        node.clock().advance(TestNode.GARBAGE_GRACE.plus(TestNode.LONGEST_UPLOAD).plusHours(1));
        node.engine().collector().run();
        node.clock().advance(TestNode.LONGEST_UPLOAD.plusHours(1));
        node.engine().collector().run();
        assertThat(remoteKeys()).hasSize(1);
        assertThat(node.stat("k").attributes().metadata()).containsEntry("colour", "red");
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    @Test
    void aDeniedPutPausesTheTargetWithOneAlarmAndBlamesNoObject() throws Exception {
        faults.onPut((_, _, _, _, _) -> {
            throw new CloudException.AccessDenied("the key has expired");
        });
        run(monthAhead(), RunRequest.Reach.EVERYTHING);
        node.workUntil(() -> !node.engine().alarms().isEmpty());
        assertThat(node.engine().alarms()).singleElement()
                .satisfies(alarm -> assertThat(alarm.message()).contains("the key has expired"));
        assertThat(node.candidate("k").intended()).isTrue();
        faults.none();
        node.clock().advance(Duration.ofMinutes(10));
        assertThat(node.settle(now())).isTrue();
        assertThat(location()).isInstanceOf(Location.Both.class);
        assertThat(node.engine().alarms()).isEmpty();
    }

    @Test
    void aTargetThatVouchesForOtherBytesIsNotBelieved() throws Exception {
        faults.onStat((store, ref) -> lying(store.stat(ref)));
        tier();
        assertThat(location()).isInstanceOf(Location.Local.class);
        assertThat(node.directory().transitions().latest(node.bucket().ref(), node.candidate("k").generation()))
                .get().extracting("state").isInstanceOfSatisfying(TransitionState.Abandoned.class,
                        over -> assertThat(over.reason()).contains("gave up after 5 uploads"));
        assertThat(notes()).hasSize(5);
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    @Test
    void aCopyThatFailsItsSecondProofIsKeptLocalAndMovedAnew() throws Exception {
        tier();
        var meanwhile = new ArrayList<Alarm>();
        faults.onPut((store, key, source, condition, journal) -> {
            meanwhile.addAll(node.engine().alarms());
            return store.put(key, source, condition, journal);
        });
        failingSecondProof();
        assertThat(meanwhile).anyMatch(alarm -> alarm.message().contains("moved again"));
        assertThat(node.engine().alarms()).as("it was moved anew").isEmpty();
        assertThat(notes()).anyMatch(RemoteBytes.class::isInstance);
        assertThat(location()).isInstanceOf(Location.Remote.class);
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    @Test
    void theAlarmOfADamagedObjectGoesWithItAndItsBucket() throws Exception {
        try (var files = Files.walk(folder.resolve("volume"))) {
            for (Path chunk : files.filter(file -> file.getFileName().toString().matches("[0-9a-f]{32}")).toList()) {
                Files.write(chunk, new byte[(int) Files.size(chunk)]);
            }
        }
        tier();
        node.engine().targetChecks().checkTargets();
        assertThat(node.engine().alarms()).singleElement()
                .satisfies(alarm -> assertThat(alarm.message()).contains("cannot be moved"));
        node.delete("k");
        node.cluster().store().deleteContainer(node.context(), TestNode.BUCKET);
        node.engine().targetChecks().checkTargets();
        assertThat(node.engine().alarms()).isEmpty();
    }

    @Test
    void aReaderThatBeganBeforeTheReleaseReadsOn() throws Exception {
        tier();
        try (ObjectContent content = node.open("k")) {
            ByteBuffer bytes = ByteBuffer.allocate(BYTES.length);
            content.read(bytes);
            assertThat(node.settle(monthAhead())).isTrue();
            while (bytes.hasRemaining()) {
                assertThat(content.read(bytes)).isPositive();
            }
            assertThat(bytes.array()).isEqualTo(BYTES);
        }
    }

    @Test
    void aTargetThatIsDownMakesReadsUnavailableAndNothingElse() throws Exception {
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        faults.onOpen((_, _, _) -> {
            throw new CloudException.Unavailable("connection refused", Duration.ofSeconds(7));
        });
        assertThatThrownBy(() -> node.read("k")).isInstanceOfSatisfying(ObjectStoreException.Unavailable.class,
                away -> assertThat(away.retryAfter()).isEqualTo(Duration.ofSeconds(7)));
        assertThat(node.stat("k").size()).isEqualTo(BYTES.length);
        assertThat(node.list()).containsExactly("k");
        faults.none();
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    @Test
    void aRunAheadOfTheClockReleasesNothingOfAnotherPolicy() throws Exception {
        tier();
        assertThat(node.engine().loop().awaitRunMoves("other", monthAhead(), Duration.ofMinutes(1))).isTrue();
        assertThat(location()).isInstanceOf(Location.Both.class);
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(location()).isInstanceOf(Location.Remote.class);
    }

    @Test
    void aRecallBringsTheBytesBackAndLeavesTheRemoteOnesAsGarbage() throws Exception {
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        node.engine().requestedRecalls().recall(node.bucket().ref(), node.candidate("k").generation().key(), "test");
        assertThat(node.settle(now())).isTrue();
        assertThat(location()).isInstanceOf(Location.Local.class);
        assertThat(notes()).singleElement().isInstanceOf(RemoteBytes.class);
        assertThat(node.stat("k").storageClass()).isEqualTo("STANDARD");
        node.clock().advance(TestNode.GARBAGE_GRACE.plusHours(1));
        node.engine().collector().run();
        assertThat(remoteKeys()).isEmpty();
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    @Test
    void anObjectThatWasInlineGoesAndComesBackAsAChunk() throws Exception {
        byte[] small = bytes(5, 3_000);
        node.put("k", small);
        assertThat(location()).isInstanceOf(Location.Inline.class);
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(location()).isInstanceOf(Location.Remote.class);
        assertThat(node.read("k")).isEqualTo(small);
        node.engine().requestedRecalls().recall(node.bucket().ref(), node.candidate("k").generation().key(), "test");
        assertThat(node.settle(now())).isTrue();
        assertThat(location()).isInstanceOf(Location.Local.class);
        assertThat(node.read("k")).isEqualTo(small);
    }

    @Test
    void aRecallBeforeTheReleaseTakesTheCommitBack() throws Exception {
        tier();
        node.engine().requestedRecalls().recall(node.bucket().ref(), node.candidate("k").generation().key(), "test");
        assertThat(location()).isInstanceOf(Location.Local.class);
        assertThat(notes()).singleElement().isInstanceOf(RemoteBytes.class);
    }

    /** The second look at the target comes with the release; the first proof was made before. */
    private void failingSecondProof() throws Exception {
        var seen = new boolean[1];
        faults.onStat((store, ref) -> {
            if (ref.key().value().endsWith(".pack") && !seen[0]) {
                seen[0] = true;
                return lying(store.stat(ref));
            }
            return store.stat(ref);
        });
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(seen[0]).isTrue();
    }
}
