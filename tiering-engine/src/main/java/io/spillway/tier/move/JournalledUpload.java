package io.spillway.tier.move;

import java.io.IOException;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.TransitionState.Uploading;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.tier.fault.Step;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.pack.PackLayout;

/** Keeps the id of a resumable upload in the intent's row. */
final class JournalledUpload implements UploadJournal {
    private final IntentJournal journal;
    private final CloudKey key;
    private Intent intent;
    /** Stands before the id, and tells which bytes it was begun with; empty if they are plain. */
    private String bytes = "";

    JournalledUpload(IntentJournal journal, Intent intent, CloudKey key) {
        this.journal = journal;
        this.intent = intent;
        this.key = key;
    }

    /**
     * Says what is to be encrypted and sent. It may be compressed otherwise than when the upload began, and no key encrypts two texts
     * at one offset: whoever saw both could read and forge them.
     *
     * @throws CloudException.Corrupt if the upload was begun with other bytes, and needs a new attempt
     */
    void encrypts(PackLayout layout) throws CloudException {
        bytes = layout.fingerprint() + " ";
        if (uploading().uploadId().filter(id -> !id.startsWith(bytes)).isPresent()) {
            throw new CloudException.Corrupt("\"" + key + "\" was begun with bytes that were compressed otherwise");
        }
    }

    /** The intent as it stands now. */
    Intent intent() {
        return intent;
    }

    @Override
    public void record(UploadId upload) throws IOException {
        try {
            Advance outcome = journal.advance(Step.UPLOAD_ID, intent, uploading().resumable(bytes + upload.id()));
            if (!(outcome instanceof Advance.Advanced(Intent advanced))) {
                throw new UploadOvertakenException(upload);
            }
            intent = advanced;
        } catch (ObjectStoreException e) {
            throw new IOException("the upload's id could not be recorded: " + e.getMessage(), e);
        }
    }

    @Override
    public Optional<UploadId> find() {
        return uploading().uploadId().map(id -> new UploadId(key, id.substring(bytes.length())));
    }

    /** The row says so when it becomes uploaded; until then the id does no harm. */
    @Override
    public void clear() {}

    private Uploading uploading() {
        return (Uploading) intent.state();
    }

    /** The intent went on without this upload, whose id nobody else knows. */
    static final class UploadOvertakenException extends IOException {
        private final UploadId upload;

        UploadOvertakenException(UploadId upload) {
            super("the intent was superseded while its upload began");
            this.upload = upload;
        }

        UploadId upload() {
            return upload;
        }
    }
}
