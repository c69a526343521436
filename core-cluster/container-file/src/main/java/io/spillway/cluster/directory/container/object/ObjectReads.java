package io.spillway.cluster.directory.container.object;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ChangeLog.Mark;
import io.spillway.cluster.api.change.ChangeLog.Page;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.FileOperations;
import io.spillway.cluster.api.object.MultipartUploads.PartStat;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.MultipartUploads.UploadListRequest;
import io.spillway.cluster.api.object.MultipartUploads.UploadListing;
import io.spillway.cluster.api.object.ObjectReader.DeleteMarker;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.directory.ContainerRows.UploadEntry;
import io.spillway.cluster.directory.ContainerRows.VersionPage;
import io.spillway.cluster.directory.ContainerRows.WriteState;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.WriteId;

/**
 * The queries on objects and multipart uploads. Method names, parameter types and record components are the protocol
 * between nodes.
 */
public interface ObjectReads {
    Versioning versioning();

    Optional<ObjectVersion> current(ObjectKey key);

    Optional<ObjectVersion> exact(ObjectKey key, VersionId version);

    /** As {@link #exact}, also of a version that has expired or was renamed. */
    Optional<ObjectVersion> kept(ObjectKey key, VersionId version);

    /** The delete marker that has this id, or is the latest of its key. */
    Optional<DeleteMarker> marker(ObjectKey key, Optional<VersionId> version);

    VersionListing list(VersionListRequest request);

    VersionPage list(ListRequest request);

    FileOperations.DetailedListing listDetails(ListRequest request);

    List<BatchReads.KeyAndSize> sizes(String prefix, String after);

    Page page(Optional<Mark> after, int limit);

    List<Metachunk> metachunks(VersionId version, long offset, int limit);

    /** All metachunks of exactly this generation; empty if it is gone. */
    Optional<List<Metachunk>> metachunks(Generation generation);

    /** The metachunk of each version that has exactly one. */
    List<Optional<Metachunk>> only(List<VersionId> versions);

    /** Returns a random sample of current versions. */
    List<ObjectVersion> sample(int count, long seed);

    Optional<UploadEntry> upload(UploadId upload);

    List<PartStat> parts(UploadId upload, int after, int limit);

    UploadListing uploads(UploadListRequest request);

    WriteState write(WriteId write);

    /** How many metachunks a write has, in order from the first. */
    int staged(WriteId write);
}
