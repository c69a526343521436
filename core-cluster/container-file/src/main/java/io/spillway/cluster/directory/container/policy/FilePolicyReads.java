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
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.version.FileTimeTable;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.policy.fact.Facts.Rank;
import io.spillway.policy.fact.Folder;

/** Answers the {@link PolicyReads} from a container's file. */
public interface FilePolicyReads extends PolicyReads {
    Database file();

    @Override
    default Standing standing() {
        Header header = Header.load(file());
        return new Standing(header.currentVersionCount, Instant.ofEpochMilli(header.lastOperationMillis),
                ReviewTable.all(file()));
    }

    @Override
    default Optional<Candidate> candidate(ObjectKey key, VersionId version) {
        return CandidatePage.findVersion(file(), key, version);
    }

    @Override
    default Optional<Candidate> candidate(ObjectKey key) {
        return CandidatePage.findCurrent(file(), key);
    }

    @Override
    default List<Candidate> candidates(Optional<ObjectKey> after, int limit) {
        return CandidatePage.listAfter(file(), after.map(ObjectKey::utf8).orElse(new byte[0]), limit);
    }

    @Override
    default List<Candidate> candidates(CandidateWalk walk, int limit) {
        return walk.nextPage(file(), limit);
    }

    @Override
    default List<Candidate> candidates(ChangedWalk walk, int limit) {
        return walk.nextPage(file(), limit);
    }

    @Override
    default List<Optional<Candidate>> candidates(List<ObjectKey> keys) {
        return CandidatePage.findCurrent(file(), keys);
    }

    @Override
    default List<Candidate> former(Optional<VersionId> after, int limit) {
        return CandidatePage.listNoncurrent(file(), after.map(Ids::toBytes).orElse(new byte[0]), limit);
    }

    @Override
    default List<Placed> placed(PlacedVersions walk, int limit) {
        return walk.nextPage(file(), limit);
    }

    @Override
    default Optional<Rank> place(ObjectKey key, VersionId version) {
        return PlacedVersions.rankOf(file(), key, version);
    }

    @Override
    default List<Candidate> manifests(String prefix, Optional<ObjectKey> after, Optional<Instant> changedSince) {
        return CandidatePage.listManifests(file(), prefix, after, changedSince);
    }

    @Override
    default List<OutlinePart> outlines() {
        return OutlinePart.of(file());
    }

    @Override
    default List<Outline> outlines(OutlinePart part) {
        return part.nextPage(file());
    }

    @Override
    default List<Outline> outlinesWithMetadata(OutlinePart part) {
        return part.nextWithMetadata(file());
    }

    @Override
    default boolean hasFileTimeIndex() {
        return FileTimeTable.isComplete(file());
    }

    @Override
    default FolderScan.Sums folders(List<String> prefixes, Folder.Query query, String from) {
        return FolderScan.sumFolders(file(), prefixes, query, from);
    }

    @Override
    default FolderScan.Prefixes folderPrefixes(int depth, String from) {
        return FolderScan.listPrefixes(file(), depth, from);
    }
}
