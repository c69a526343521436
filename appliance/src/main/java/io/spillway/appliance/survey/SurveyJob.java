package io.spillway.appliance.survey;

import java.time.Instant;
import java.util.Optional;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.SurveyAnswer;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.job.StoredJob;
import org.jspecify.annotations.Nullable;

/**
 * A survey on the appliance, stored as JSON. It has no checkpoint before its result.
 *
 * @param inode identifies the folder, so that an unmounted share is not taken for it
 * @param files the number of files so far
 */
@Serdeable
public record SurveyJob(String id, String namespace, Instant begun, JobState state, @Nullable String error,
        String folder,
        long inode, SurveyRequest request, long files, @Nullable SurveyAnswer result) implements StoredJob<SurveyJob> {

    @Override
    public Optional<String> problem() {
        return Optional.ofNullable(error);
    }

    @Override
    public SurveyJob withState(JobState next, Optional<String> why) {
        return new SurveyJob(id, namespace, begun, next, why.orElse(null), folder, inode, request, files, result);
    }

    SurveyJob withProgress(long fileCount, @Nullable SurveyAnswer answer) {
        return new SurveyJob(id, namespace, begun, state, error, folder, inode, request, fileCount, answer);
    }
}
