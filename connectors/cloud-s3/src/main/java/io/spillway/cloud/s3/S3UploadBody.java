package io.spillway.cloud.s3;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

import io.spillway.cloud.api.SourceStretch;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.ContentStreamProvider;

/** Adapts a range of a source to the SDK's request body. */
final class S3UploadBody {
    private S3UploadBody() {}

    static RequestBody body(SourceStretch stretch) {
        // This provider closes the stream of a try before it opens that of the next, which a plain lambda does not.
        return RequestBody.fromContentProvider(ContentStreamProvider.fromInputStreamSupplier(() -> stream(stretch)),
                stretch.length(), "application/octet-stream");
    }

    private static InputStream stream(SourceStretch stretch) {
        try {
            return stretch.open();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
