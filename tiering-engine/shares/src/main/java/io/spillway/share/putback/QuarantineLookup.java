package io.spillway.share.putback;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.name.Shell;
import io.spillway.share.free.Quarantine;
import io.spillway.share.server.Share;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the quarantine of a share open from the moment that it is found. Thread-safe. */
final class QuarantineLookup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QuarantineLookup.class);

    private static final int MAX_REMEMBERED_FOLDERS = 1000;

    private final Share share;
    private final Map<String, List<String>> jobsByFolder = new ConcurrentHashMap<>();
    private Optional<Quarantine> found = Optional.empty();
    private boolean unusable;

    QuarantineLookup(Share share) {
        this.share = share;
    }

    /** A quarantine that is not private counts as absent, since a user may have filled it. The bucket has its files. */
    synchronized Optional<Quarantine> find() {
        try {
            if (found.isEmpty() && !unusable) {
                found = Quarantine.find(share);
            }
        } catch (IOException e) {
            unusable = true;
            LOG.warn("A put-back to {} downloads all files: {}", Shell.quote(share.address()), FileErrors.reason(e));
        }
        return found;
    }

    /** Serves the plan, which may overlook a job that has just begun to free the folder. */
    boolean seemsToHold(String folder, String name) throws IOException {
        Quarantine quarantine = find().orElse(null);
        if (quarantine == null) {
            return false;
        }
        List<String> jobs = jobsByFolder.get(folder);
        if (jobs == null) {
            jobs = quarantine.listJobsWith(folder);
            if (jobsByFolder.size() >= MAX_REMEMBERED_FOLDERS) {
                jobsByFolder.clear();
            }
            jobsByFolder.put(folder, jobs);
        }
        return quarantine.holds(name, jobs);
    }

    @Override
    public synchronized void close() {
        try (Quarantine _ = found.orElse(null)) {
            found = Optional.empty();
        } catch (IOException _) {
            // Nothing was written through its descriptors.
        }
    }
}
