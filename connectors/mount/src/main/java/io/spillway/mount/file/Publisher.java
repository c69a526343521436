package io.spillway.mount.file;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

import io.spillway.mount.s3.Body;
import io.spillway.mount.s3.Bucket;
import io.spillway.mount.s3.Errno;
import io.spillway.mount.s3.ErrnoException;
import io.spillway.mount.s3.MultipartUpload;
import io.spillway.mount.s3.RangeReader;
import io.spillway.mount.s3.Receipt;
import io.spillway.mount.s3.StoredObject;
import io.spillway.mount.tree.Inode;
import io.spillway.mount.tree.Tree;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Turns the contents of one open file into its object, on the condition that no other client has replaced the base. */
final class Publisher {
    private static final Logger LOG = LoggerFactory.getLogger(Publisher.class);
    /** Leaves space for the suffix within the limit of a name, at four bytes a character. */
    private static final int CONFLICT_NAME_CHARACTERS = 58;

    private final Bucket bucket;
    private final Tree tree;
    private final Contents contents;
    private final Map<String, String> headers;
    private @Nullable PartUploads parts;
    private String writeId = "";
    /** The checksum of the last single PUT. */
    private String sentChecksum = "";
    /**
     * The last write failed with an unknown outcome. It must be repeated, with its id, before the file changes again.
     */
    private boolean unconfirmed;
    /** A function checks uploads to the key, and has refused a multipart upload. */
    private boolean singlePut;

    Publisher(Bucket bucket, Tree tree, Contents contents, Map<String, String> headers) {
        this.bucket = bucket;
        this.tree = tree;
        this.contents = contents;
        this.headers = headers;
    }

    /** Whether the range must be published before it can be read or changed. */
    boolean holds(long start, long end) {
        return unconfirmed || parts != null && parts.holds(start, end);
    }

    boolean isUploading() {
        return unconfirmed || parts != null;
    }

    void sendAhead(int part, Inode inode) throws IOException {
        if (startMultipart(inode)) {
            parts(inode).sendAhead(part);
        }
    }

    boolean needsSinglePut() {
        return singlePut;
    }

    /** Returns false if the file must be sent in one PUT instead. */
    private boolean startMultipart(Inode inode) throws IOException {
        boolean fitsPut = inode.size() <= Bucket.MAX_PUT_BYTES;
        if (singlePut && fitsPut) {
            return false;
        }
        try {
            var _ = parts(inode);
            singlePut = false;
        } catch (ErrnoException e) {
            if (e.errno() != Errno.EPERM || !fitsPut) {
                throw e;
            }
            singlePut = true;
        }
        return !singlePut;
    }

    void drain() {
        if (parts != null) {
            var _ = parts.drain();
        }
    }

    void abort() {
        if (parts != null) {
            parts.abort();
            parts = null;
        }
    }

    private PartUploads parts(Inode inode) throws IOException {
        if (parts == null) {
            parts = new PartUploads(new MultipartUpload(bucket, contents.base().key(), requestHeaders(inode)),
                    inode.metadata(), contents);
        }
        return parts;
    }

    private Map<String, String> requestHeaders(Inode inode) {
        if (!unconfirmed) {
            writeId = UUID.randomUUID().toString();
        }
        Map<String, String> metadata = inode.metadata();
        metadata.put(Inode.WRITE_ID, writeId);
        return StoredObject.requestHeaders(headers, metadata);
    }

    /** Makes the stored object the new base. After a conflict, that is a conflict copy with another key. */
    void publish(Inode inode) throws IOException {
        if (inode.size() <= PartUploads.MIN_PART && !holds(0, Long.MAX_VALUE)) {
            abort();
        }
        Receipt receipt;
        try {
            receipt = store(inode);
        } catch (ErrnoException e) {
            if (!e.isConflict()) {
                throw e;
            }
            receipt = storeConflictCopy(inode);
        }
        PartUploads completed = parts;
        parts = null;
        contents.rebase(contents.base().key(), receipt.etag(), inode.size());
        contents.markClean(completed == null && !receipt.crc32c().equals(sentChecksum));
        singlePut = false;
        if (completed != null && !completed.metadata.equals(inode.metadata())) {
            updateMetadata(completed.metadata, inode);
        }
    }

    private Receipt store(Inode inode) throws IOException {
        RangeReader.Source base = contents.base();
        return sendAndConfirm(() -> parts == null && (inode.size() <= PartUploads.MIN_PART || !startMultipart(inode))
                ? put(base, inode)
                : new Receipt(parts(inode).complete(parts(inode).sendRest(inode.size()), base.etag()), ""));
    }

    private Receipt put(RangeReader.Source base, Inode inode) throws IOException {
        Map<String, String> sent = requestHeaders(inode);
        Body body = contents.body(0, inode.size());
        sentChecksum = body.crc32c();
        return bucket.put(base.key(), base.etag(), sent, body, sentChecksum);
    }

    private interface Write {
        Receipt send() throws IOException;
    }

    /** A retry fails its condition if the first attempt took effect. The write id tells that from a conflict. */
    private Receipt sendAndConfirm(Write write) throws IOException {
        try {
            Receipt receipt;
            try {
                receipt = write.send();
            } catch (ErrnoException e) {
                if (!e.isConflict() && !e.isUnknownUpload()) {
                    throw e;
                }
                receipt = bucket.receipt(contents.base().key(), Inode.WRITE_ID, writeId).orElseThrow(() -> e);
            }
            unconfirmed = false;
            return receipt;
        } catch (IOException e) {
            unconfirmed = !(e instanceof ErrnoException);
            throw e;
        }
    }

    /** A multipart upload takes its metadata at the start, before the last write has set the times. */
    private void updateMetadata(Map<String, String> stored, Inode inode) throws IOException {
        RangeReader.Source base = contents.base();
        Set<String> removed = new HashSet<>(stored.keySet());
        removed.removeAll(inode.metadata().keySet());
        Map<String, String> changed = inode.metadata();
        changed.entrySet().removeAll(stored.entrySet());
        try {
            contents.rebase(base.key(), bucket.updateMetadata(base.key(), base.etag(), changed, removed),
                    base.length());
        } catch (ErrnoException e) {
            // The write is complete, and another client has already replaced it.
            if (!e.isConflict()) {
                throw e;
            }
        }
    }

    private Receipt storeConflictCopy(Inode inode) throws IOException {
        RangeReader.Source base = contents.base();
        String copy = conflictKey(base.key());
        LOG.error("Conflict: another client changed {} while it was open here. Saving this mount's version as {}{}",
                base.key(), copy,
                contents.needsBase() ? ", with zeros in place of the blocks that it did not write" : "");
        if (parts == null || !parts.holds(0, Long.MAX_VALUE)) {
            abort();
            contents.rebase(copy, Bucket.ABSENT, 0);
            return store(inode);
        }
        // Parts that have left the cache can be completed only under the contested key, so its object steps aside
        // meanwhile.
        PartUploads upload = parts;
        contents.rebase(base.key(), base.etag(), 0);
        List<String> etags;
        try {
            etags = upload.sendRest(inode.size());
        } finally {
            contents.rebase(base.key(), base.etag(), base.length());
        }
        Optional<String> aside = bucket.head(base.key()).map(_ -> conflictKey(base.key()));
        if (aside.isPresent()) {
            var _ = bucket.rename(base.key(), aside.get(), Bucket.ABSENT);
        }
        try {
            String completed = sendAndConfirm(() -> new Receipt(upload.complete(etags, Bucket.ABSENT), "")).etag();
            String etag = bucket.rename(base.key(), copy, Bucket.ABSENT).apply(completed);
            contents.rebase(copy, etag, inode.size());
            return new Receipt(etag, "");
        } finally {
            if (aside.isPresent()) {
                var _ = bucket.rename(aside.get(), base.key(), Bucket.ABSENT);
            }
        }
    }

    private String conflictKey(String key) {
        String name = Tree.name(key).codePoints().limit(CONFLICT_NAME_CHARACTERS).mapToObj(Character::toString)
                .collect(Collectors.joining()) + ".conflict-" + UUID.randomUUID().toString().substring(0, 8);
        String beside = Tree.prefix(Tree.parent(key)) + name;
        return beside.getBytes(UTF_8).length < Tree.MAX_KEY_BYTES ? beside : tree.key("/" + name);
    }
}
