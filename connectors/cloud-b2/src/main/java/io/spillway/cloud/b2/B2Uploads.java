package io.spillway.cloud.b2;

import java.util.Optional;

import com.backblaze.b2.client.structures.B2FileVersion;
import com.backblaze.b2.client.structures.B2ListUnfinishedLargeFilesRequest;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.UploadJournal.UploadId;

/** Looks up unfinished uploads. B2 reports any other upload ID only as a bad request. */
final class B2Uploads {
    private static final int PAGE_SIZE = 100;

    private final B2BucketContext context;

    B2Uploads(B2BucketContext context) {
        this.context = context;
    }

    /** The upload as the service has it; empty if it was finished, cancelled, or never was. Few have the same name. */
    Optional<B2FileVersion> find(UploadId upload) throws CloudException {
        B2ListUnfinishedLargeFilesRequest ask = B2ListUnfinishedLargeFilesRequest.builder(context.bucketId())
                .setNamePrefix(context.fileName(upload.key())).setMaxFileCount(PAGE_SIZE).build();
        return context.call(context.describeOperation("looking for the upload of", upload.key()),
                B2Exceptions.Effect.NONE, () -> {
                    for (B2FileVersion file : context.client().unfinishedLargeFiles(ask)) {
                        if (upload.id().equals(file.getFileId())) {
                            return Optional.of(file);
                        }
                    }
                    return Optional.empty();
                });
    }

    /** Whether a call failed because its upload was finished or cancelled. */
    boolean isNoLongerOpen(UploadId upload, CloudException failure) throws CloudException {
        return B2Exceptions.isBadRequest(failure) && find(upload).isEmpty();
    }
}
