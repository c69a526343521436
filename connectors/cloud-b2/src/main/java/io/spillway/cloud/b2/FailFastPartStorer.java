package io.spillway.cloud.b2;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.atomic.AtomicReference;

import com.backblaze.b2.client.B2CancellationToken;
import com.backblaze.b2.client.B2LargeFileStorer;
import com.backblaze.b2.client.B2PartStorer;
import com.backblaze.b2.client.B2UploadingPartStorer;
import com.backblaze.b2.client.exceptions.B2BadRequestException;
import com.backblaze.b2.client.exceptions.B2Exception;
import com.backblaze.b2.client.exceptions.B2LocalException;
import com.backblaze.b2.client.structures.B2Part;
import com.backblaze.b2.client.structures.B2UploadListener;
import io.spillway.line.Lane;
import org.jspecify.annotations.Nullable;

/**
 * Uploads one part unless another has failed, since the SDK itself would continue. Skipped parts rethrow the first
 * failure, because the SDK may report that of any part.
 */
record FailFastPartStorer(int number, B2UploadBody bytes, Lane lane,
        AtomicReference<@Nullable B2Exception> failure) implements B2PartStorer {
    @Override
    public int getPartNumber() {
        return number;
    }

    @Override
    public long getPartSizeOrThrow() {
        return bytes.getContentLength();
    }

    @Override
    public B2Part storePart(B2LargeFileStorer storer, B2UploadListener listener, B2CancellationToken token)
            throws B2Exception {
        try (Lane.Slot slot = lane.take(bytes.getContentLength())) {
            B2Exception before = failure.get();
            if (before != null) {
                throw before;
            }
            return slot.send(() -> store(storer, listener, token));
        } catch (InterruptedIOException e) {
            throw new B2LocalException("interrupted", "part " + number + " was not sent", e);
        }
    }

    private B2Part store(B2LargeFileStorer storer, B2UploadListener listener, B2CancellationToken token)
            throws B2Exception {
        try {
            return verifyPart(new B2UploadingPartStorer(number, bytes).storePart(storer, listener, token));
        } catch (IOException e) {
            B2Exception unread = new B2LocalException("read_failed", "part " + number + " cannot be read", e);
            failure.compareAndSet(null, unread);
            throw unread;
        } catch (B2Exception e) {
            failure.compareAndSet(null, e);
            throw e;
        }
    }

    private B2Part verifyPart(B2Part part) throws B2Exception {
        if (part.getContentLength() != bytes.getContentLength()
                || !bytes.getSha1OrNull().equals(part.getContentSha1())) {
            throw new B2BadRequestException("part_sha1_mismatch", null, "part " + number + " was taken in as "
                    + part.getContentLength() + " bytes of SHA-1 " + part.getContentSha1());
        }
        return part;
    }
}
