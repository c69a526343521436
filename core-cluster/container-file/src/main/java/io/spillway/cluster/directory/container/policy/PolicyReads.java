package io.spillway.cluster.directory.container.policy;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.Outline;
import io.spillway.cluster.api.transition.Candidates.Placed;
import io.spillway.cluster.api.transition.Candidates.Standing;
import io.spillway.policy.fact.Facts.Rank;
import io.spillway.policy.fact.Folder;

/**
 * The queries on the candidates of policies, their outlines, and the totals of folders. Method names, parameter types
 * and record components are the protocol between nodes.
 */
public interface PolicyReads {
    Standing standing();

    Optional<Candidate> candidate(ObjectKey key, VersionId version);

    Optional<Candidate> candidate(ObjectKey key);

    List<Candidate> candidates(Optional<ObjectKey> after, int limit);

    /** Advances a scan of policy candidates by one step. */
    List<Candidate> candidates(CandidateWalk walk, int limit);

    /** Advances a scan of changed versions by one step. */
    List<Candidate> candidates(ChangedWalk walk, int limit);

    List<Optional<Candidate>> candidates(List<ObjectKey> keys);

    List<Candidate> former(Optional<VersionId> after, int limit);

    /** Advances a scan of noncurrent versions by one step. */
    List<Placed> placed(PlacedVersions walk, int limit);

    Optional<Rank> place(ObjectKey key, VersionId version);

    List<Candidate> manifests(String prefix, Optional<ObjectKey> after, Optional<Instant> changedSince);

    List<OutlinePart> outlines();

    List<Outline> outlines(OutlinePart part);

    List<Outline> outlinesWithMetadata(OutlinePart part);

    /** Whether the index of file times covers every current version. */
    boolean hasFileTimeIndex();

    FolderScan.Sums folders(List<String> prefixes, Folder.Query query, String from);

    FolderScan.Prefixes folderPrefixes(int depth, String from);
}
