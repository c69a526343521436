package io.spillway.tier.evacuate;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.CandidateFilter;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.RemoteObjects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Goes through the buckets of which a target holds something, and through all versions in them: first the current ones, and
 * then those before them. What cannot be read is passed over.
 */
final class HeldVersions {
    private static final int PAGE = 500;
    private static final Logger LOG = LoggerFactory.getLogger(HeldVersions.class);

    private final Candidates candidates;
    private final RemoteObjects objects;
    private final String target;
    private Optional<ContainerName> passed = Optional.empty();
    private Optional<ContainerEntry> at = Optional.empty();
    private Optional<ObjectKey> after = Optional.empty();
    /** Whether the current versions of the bucket are done. */
    private boolean former;
    private Optional<VersionId> afterFormer = Optional.empty();

    HeldVersions(Candidates candidates, RemoteObjects objects, String target) {
        this.candidates = candidates;
        this.objects = objects;
        this.target = target;
    }

    /** Some versions of one bucket, in the target or not. */
    record Page(ContainerEntry container, List<Candidate> versions) {}

    /** The next ones; empty at the end. */
    Optional<Page> next() throws ObjectStoreException {
        while (at.isPresent() || enter()) {
            ContainerEntry container = at.orElseThrow();
            try {
                List<Candidate> page = page(container);
                if (!page.isEmpty()) {
                    return Optional.of(new Page(container, page));
                }
                if (former) {
                    leave();
                } else {
                    former = true;
                }
            } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
                passOver(e);
            }
        }
        return Optional.empty();
    }

    private List<Candidate> page(ContainerEntry container) throws ObjectStoreException {
        List<Candidate> page = former
                ? candidates.former(container.ref(), afterFormer, PAGE)
                : candidates.page(container.ref(), CandidateFilter.ALL, after, PAGE);
        if (!page.isEmpty() && former) {
            afterFormer = Optional.of(page.getLast().generation().version());
        } else if (!page.isEmpty()) {
            after = Optional.of(page.getLast().generation().key());
        }
        return page;
    }

    /** Goes to the next bucket; false at the end. */
    private boolean enter() throws ObjectStoreException {
        List<ContainerEntry> page = candidates.containers(passed, PAGE);
        while (!page.isEmpty()) {
            for (ContainerEntry container : page) {
                passed = Optional.of(container.name());
                at = Optional.of(container);
                try {
                    if (objects.byTarget(container.ref()).containsKey(target)) {
                        return true;
                    }
                    leave();
                } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
                    passOver(e);
                }
            }
            page = candidates.containers(passed, PAGE);
        }
        return false;
    }

    /** Leaves the rest of the bucket that it is in, since something of it cannot be read or planned now. */
    void passOver(ObjectStoreException why) {
        LOG.warn("bucket {} is skipped while target {} is emptied: {}", at.orElseThrow().name(), target,
                why.getMessage());
        leave();
    }

    private void leave() {
        at = Optional.empty();
        after = Optional.empty();
        former = false;
        afterFormer = Optional.empty();
    }
}
