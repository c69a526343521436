package io.spillway.cloud.s3;

import java.io.IOException;
import java.nio.ByteBuffer;

import io.spillway.cloud.api.AnswerBody;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader.CloudContent;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** The body of a GetObject response. */
final class S3Content implements CloudContent {
    private final String operation;
    private final ResponseInputStream<GetObjectResponse> stream;
    private final AnswerBody body;

    S3Content(String operation, ResponseInputStream<GetObjectResponse> stream, long length) {
        this.operation = operation;
        this.stream = stream;
        this.body = new AnswerBody(operation, stream, length);
    }

    @Override
    public long length() {
        return body.length();
    }

    @Override
    public int read(ByteBuffer target) throws CloudException {
        try {
            return body.read(target);
        } catch (IOException | SdkException e) {
            throw S3Exceptions.fromClientError(operation + ", cut off " + body.left() + " bytes before the end",
                    S3Exceptions.Effect.NONE, e);
        }
    }

    /** Drops the connection instead of draining unread bytes. */
    @Override
    public void close() {
        if (body.left() > 0) {
            stream.abort();
            return;
        }
        try {
            stream.close();
        } catch (IOException _) {
            // Every byte has come: how the connection ends does not matter.
        }
    }
}
