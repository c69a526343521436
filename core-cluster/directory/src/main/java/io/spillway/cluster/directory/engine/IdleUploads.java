package io.spillway.cluster.directory.engine;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.MultipartUploads.PartStat;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.MultipartUploads.UploadListRequest;
import io.spillway.cluster.api.object.MultipartUploads.UploadListing;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRecords.LifecyclePause;
import io.spillway.cluster.directory.ObjectCommand.AbortUpload;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;
import io.spillway.cluster.directory.namespace.PolicyRows;
import io.spillway.policy.lifecycle.Deadlines;
import io.spillway.policy.lifecycle.Deadlines.Deadline;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aborts incomplete multipart uploads by the bucket's lifecycle rules, or else after some days without a new part.
 * Killed clients leave them behind, using disk space and quota. The abort command checks again, so a part that arrives
 * at the last moment saves an idle upload.
 */
final class IdleUploads {
    private static final Logger LOG = LoggerFactory.getLogger(IdleUploads.class);
    private static final int CONTAINER_PAGE_SIZE = 100;
    private static final int UPLOAD_PAGE_SIZE = 1000;

    private final DirectoryRouter router;
    private final Duration idleTimeout;
    private final Instant now;
    private final Instant cutoff;
    private final List<LifecyclePause> pauses;

    IdleUploads(DirectoryRouter router, Duration idleTimeout) {
        this.router = router;
        this.idleTimeout = idleTimeout;
        // Uploads and parts carry the directory's time, which stays ahead long after a clock jump. A clock that is
        // ahead must not age them either.
        now = Instant.ofEpochMilli(Math.min(router.time().passed(), router.clock().millis()));
        cutoff = now.minus(idleTimeout);
        pauses = new PolicyRows(router.namespace()).lifecyclePauses();
    }

    int abort() {
        int aborted = 0;
        List<ContainerRef> page = router.index().withOpenUploads(Optional.empty(), CONTAINER_PAGE_SIZE);
        while (!page.isEmpty()) {
            for (ContainerRef container : page) {
                try {
                    aborted += abort(container);
                } catch (ObjectStoreException e) {
                    LOG.warn("idle uploads of bucket {} cannot be aborted now: {}", container, e.getMessage());
                }
            }
            page = router.index().withOpenUploads(Optional.of(page.getLast()), CONTAINER_PAGE_SIZE);
        }
        return aborted;
    }

    private int abort(ContainerRef container) throws ObjectStoreException {
        int aborted = 0;
        Optional<Deadlines> deadlines = router.read(container, ContainerReads::lifecycle)
                .map(StoredLifecycle::deadlines);
        boolean paused = deadlines.isPresent() && router.namespace().byRef(container).filter(
                entry -> pauses.stream().anyMatch(pause -> pause.covers(entry.account(), container))).isPresent();
        Optional<String> key = Optional.of("");
        Optional<UploadId> upload = Optional.empty();
        while (key.isPresent()) {
            UploadListRequest request = new UploadListRequest("", "", key.get(), upload, UPLOAD_PAGE_SIZE);
            UploadListing page = router.read(container, reads -> reads.uploads(request));
            for (UploadListing.Upload open : page.uploads()) {
                Optional<Deadline> deadline = deadlines
                        .flatMap(rules -> rules.abort(open.key().value(), open.begun()));
                if (deadline.isPresent()
                        ? !paused && !deadline.get().at().isAfter(now)
                        : isIdle(container, open)) {
                    aborted += abort(container, open, deadline) ? 1 : 0;
                }
            }
            key = page.nextKey();
            upload = page.nextUpload();
        }
        return aborted;
    }

    private boolean abort(ContainerRef container, UploadListing.Upload open, Optional<Deadline> deadline) {
        boolean aborted = router.propose(new AbortUpload(container, open.id(),
                deadline.isPresent() ? Optional.empty() : Optional.of(cutoff))) instanceof Outcome.Applied;
        if (aborted) {
            LOG.info("the multipart upload {} of {} in bucket {} is aborted: {}", open.id(), open.key(), container,
                    deadline.map(due -> "rule \"" + due.rule()
                            + "\" of the bucket's lifecycle configuration requires it")
                            .orElse("no part was uploaded for " + idleTimeout.toDays() + " days"));
        }
        return aborted;
    }

    private boolean isIdle(ContainerRef container, UploadListing.Upload open) throws ObjectStoreException {
        if (!open.begun().isBefore(cutoff)) {
            return false;
        }
        List<PartStat> parts = router.read(container, reads -> reads.parts(open.id(), 0, Integer.MAX_VALUE));
        return parts.stream().allMatch(part -> part.modified().isBefore(cutoff));
    }
}
