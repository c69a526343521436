package io.spillway.tier.protect;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Intent.Generation;

/** A position in the walk over all versions of a bucket: the current ones by key, then the others by ID. */
public record CopyWalk(String cursor) {
    static final CopyWalk START = new CopyWalk("k");
    private static final int PAGE = 2048;

    public interface Visit {
        void copied(List<Generation> versions) throws ObjectStoreException;
    }

    /** Visits the versions that have a protecting copy, a page at a time. */
    public static void each(Candidates candidates, ContainerRef bucket, Visit visit) throws ObjectStoreException {
        for (Optional<CopyWalk> at = Optional.of(START); at.isPresent();) {
            List<Candidate> page = at.get().page(candidates, bucket);
            visit.copied(page.stream().filter(Candidate::hasCopy).map(Candidate::generation).toList());
            at = at.get().past(page);
        }
    }

    boolean isAtCurrent() {
        return cursor.startsWith("k");
    }

    List<Candidate> page(Candidates candidates, ContainerRef bucket) throws ObjectStoreException {
        Optional<String> after = Optional.of(cursor.substring(1)).filter(at -> !at.isEmpty());
        return isAtCurrent()
                ? candidates.page(bucket, Candidates.CandidateFilter.ALL, after.map(ObjectKey::new), PAGE)
                : candidates.former(bucket, after.map(VersionId::new), PAGE);
    }

    /** Empty at the end. */
    Optional<CopyWalk> past(List<Candidate> page) {
        if (page.isEmpty()) {
            return Optional.of(new CopyWalk("v")).filter(_ -> isAtCurrent());
        }
        Generation last = page.getLast().generation();
        return Optional.of(new CopyWalk(isAtCurrent() ? "k" + last.key().value() : "v" + last.version().value()));
    }
}
