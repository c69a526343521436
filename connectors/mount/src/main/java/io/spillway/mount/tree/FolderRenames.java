package io.spillway.mount.tree;

import java.io.IOException;
import java.util.Map;
import java.util.UUID;

import io.spillway.mount.s3.Body;
import io.spillway.mount.s3.Bucket;
import io.spillway.mount.s3.Errno;
import io.spillway.mount.s3.ErrnoException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.nio.charset.StandardCharsets.UTF_8;
/** Renames folders under a journal object, from which the next mount finishes an interrupted rename. */
final class FolderRenames {
    private static final Logger LOG = LoggerFactory.getLogger(FolderRenames.class);
    private static final int MAX_JOURNAL_BYTES = 4096;

    private final Bucket bucket;
    private final String root;
    private final String journals;

    FolderRenames(Bucket bucket, String root) {
        this.bucket = bucket;
        this.root = root;
        journals = root + Tree.RESERVED + "/rename-";
    }

    void rename(String from, String to) throws IOException {
        String journal = journals + UUID.nameUUIDFromBytes(from.getBytes(UTF_8));
        bucket.put(journal, Bucket.ANY, Map.of(), Body.of((from + "\0" + to + "\0" + markerId(from)).getBytes(UTF_8)));
        try {
            bucket.renamePrefix(from, to);
        } catch (ErrnoException e) {
            // Unlike an outage, a refusal would only recur.
            bucket.delete(journal);
            throw new ErrnoException(e.errno() == Errno.ESTALE ? Errno.ENOTEMPTY : e.errno(),
                    "the rename stopped, and files may be in both " + from + " and " + to + ": " + e.getMessage());
        }
        bucket.delete(journal);
    }

    private String markerId(String prefix) throws IOException {
        return bucket.head(prefix).map(marker -> marker.metadata().get(Inode.WRITE_ID)).orElse("");
    }

    void resume() throws IOException {
        for (String journal : bucket.keys(journals, "", Bucket.PAGE_SIZE).items()) {
            try {
                String[] fields = new String(bucket.get(journal, MAX_JOURNAL_BYTES), UTF_8).split("\0", -1);
                if (fields.length == 3 && fields[0].startsWith(root) && fields[1].startsWith(root)) {
                    // A different marker means that the source is a new folder of the same name.
                    String marker = markerId(fields[0]);
                    if (marker.isEmpty() || marker.equals(fields[2])) {
                        bucket.renamePrefix(fields[0], fields[1]);
                        LOG.info("Finished the interrupted rename of {} to {}", fields[0], fields[1]);
                    }
                    bucket.delete(journal);
                }
            } catch (ErrnoException e) {
                LOG.warn("Cannot finish the rename in {}: {}", journal, e.getMessage());
            }
        }
    }
}
