package io.spillway.cluster.directory.container.intent;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Cohort.Course;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.cluster.api.transition.TransitionState.Epoch;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

class IntentCodecTest {
    private static final Instant PLANNED = Instant.ofEpochMilli(1_797_000_000_123L);
    private static final Instant PRECISE = Instant.ofEpochSecond(1_797_000_000L, 123_456_789);
    private static final RemoteObject REMOTE = new RemoteObject("cold", "ab".repeat(16), "bucket", "p/\u00fc.pack",
            Optional.of("v1"), Optional.empty(), 1L << 40, "cd".repeat(4));
    private static final Evidence EVIDENCE = new Evidence("crc32c", "cd".repeat(4), PRECISE);

    static Stream<TransitionState> states() {
        Attempt attempt = new Attempt(3, new Epoch(7, new NodeId(new UUID(1, 2))), "bucket", "p/x-3.pack");
        var uploaded = new TransitionState.Uploaded(attempt, REMOTE, List.of(new TransitionState.PackEntry(152, 11)));
        var committed = new TransitionState.Committed(REMOTE, EVIDENCE, PRECISE);
        return Stream.of(new TransitionState.Planned(), new TransitionState.Uploading(attempt, Optional.of("up")),
                uploaded, uploaded.verified(EVIDENCE), committed, committed.release(EVIDENCE),
                new TransitionState.Fetching(attempt.owner(), "77".repeat(16)), new TransitionState.Recalled(),
                new TransitionState.Abandoned("it was overwritten"));
    }

    @ParameterizedTest
    @MethodSource("states")
    void anIntentReadsBackEqual(TransitionState state) {
        Cause rule = new Cause.ByRule("archive", 2, "old", PRECISE);
        Movement tier = new Movement.Tier("cold", "ab".repeat(16), "GLACIER", Duration.ofDays(7).plusNanos(1));
        assertReadsBack(intent(rule, tier, state));
        assertReadsBack(intent(new Cause.ByRequest("r1", PRECISE), new Movement.Recall("cold"), state));
    }

    private static Intent intent(Cause cause, Movement movement, TransitionState state) {
        return new Intent(new IntentId("11".repeat(16)), new ContainerRef("22".repeat(32)),
                new Generation(new ObjectKey("a/\ud83d\ude00"), new VersionId("33".repeat(16)), 5, "44".repeat(32)),
                cause, movement, PLANNED, state);
    }

    private static void assertReadsBack(Intent intent) {
        assertThat(IntentCodec.decodeGeneration(intent.generation().version(), IntentCodec.encode(intent.generation())))
                .isEqualTo(intent.generation());
        assertThat(IntentCodec.decodeCourse(IntentCodec.encode(Course.of(intent)))).isEqualTo(Course.of(intent));
    }
}
