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
        String journal = journals + UUID.randomUUID();
        bucket.put(journal, Bucket.ANY, Map.of(), Body.of((from + "\0" + to).getBytes(UTF_8)));
        finish(journal, from, to);
    }

    void resume() throws IOException {
        for (String journal : bucket.keys(journals, "", Bucket.PAGE).items()) {
            try {
                String[] prefixes = new String(bucket.get(journal, MAX_JOURNAL_BYTES), UTF_8).split("\0");
                if (prefixes.length == 2 && prefixes[0].startsWith(root) && prefixes[1].startsWith(root)) {
                    finish(journal, prefixes[0], prefixes[1]);
                    LOG.info("Finished the interrupted rename of {} to {}", prefixes[0], prefixes[1]);
                }
            } catch (ErrnoException e) {
                LOG.warn("Cannot finish the rename in {}: {}", journal, e.getMessage());
            }
        }
    }

    private void finish(String journal, String from, String to) throws IOException {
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
}
