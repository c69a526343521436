package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.verdict.CommandClaims;
import org.jspecify.annotations.Nullable;

/** A page of unreadable objects. Even an empty page may have a successor: pass {@code next} unchanged to get it. */
@Serdeable
public record LostAnswer(List<Lost> objects, @Nullable String next, @Nullable AssessmentAnswer assessment) {
    /** Assesses this page. */
    public LostAnswer(List<Lost> objects, @Nullable String next) {
        this(objects, next, AssessmentAnswer.of(CommandClaims.NOTHING_LOST.assess(Instant.now())
                .require(CommandClaims.NO_KNOWN_LOSS, objects.isEmpty(),
                        objects.stream().allMatch(lost -> Boolean.TRUE.equals(lost.history()))
                                ? "the listed versions are only in a history, and no rollback can reach them. They are listed until that"
                                        + " history ends. To end all of it within seconds: spillway bucket history purge BUCKET --before 0s"
                                : "the listed objects may be unreadable")));
    }

    /**
     * A version that is still kept.
     *
     * @param cause missing, altered or archived in its target; gone, with a former node or volume; or damaged in its
     *     last copy here
     * @param target that should have its bytes
     * @param since when that was found
     * @param history whether only the bucket's history keeps this version
     * @param remedy how to undelete its pack, if the target still keeps that
     */
    @Serdeable
    public record Lost(String bucket, String key, String version, long size, String cause, @Nullable String target,
            @Nullable Instant since, @Nullable Boolean history, @Nullable String remedy) {}
}
