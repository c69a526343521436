package io.spillway.cluster.directory.container.object;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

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
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.WriteTable;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;

/** Answers the {@link ObjectReads} from a container's file. */
public interface FileObjectReads extends ObjectReads {
    Database file();

    @Override
    default Optional<ObjectVersion> current(ObjectKey key) {
        return VersionTable.findCurrent(file(), key).map(this::withPublicId);
    }

    @Override
    default Optional<ObjectVersion> exact(ObjectKey key, VersionId version) {
        return VersionTable.findVersionById(file(), key, version).map(this::withPublicId);
    }

    @Override
    default Optional<ObjectVersion> kept(ObjectKey key, VersionId version) {
        return VersionTable.findVersionAnywhere(file(), key, version).map(this::withPublicId);
    }

    private ObjectVersion withPublicId(ObjectVersion version) {
        return versioning() == Versioning.OFF || version.publicId().isPresent() ? version : version.asNull();
    }

    @Override
    default Optional<DeleteMarker> marker(ObjectKey key, Optional<VersionId> version) {
        return version.isPresent()
                ? NoncurrentTable.find(file(), key, version.get()).filter(VersionRow::isMarker).map(VersionRow::marker)
                : VersionTable.findRow(file(), key, null).isPresent()
                        ? Optional.empty()
                        : NoncurrentTable.findNewest(file(), key).filter(VersionRow::isMarker).map(VersionRow::marker);
    }

    @Override
    default VersionListing list(VersionListRequest request) {
        return Listings.allVersions(file(), Header.load(file()).name, request);
    }

    @Override
    default VersionPage list(ListRequest request) {
        return Listings.listVersionPage(file(), request);
    }

    @Override
    default FileOperations.DetailedListing listDetails(ListRequest request) {
        return Listings.listWithDetails(file(), request);
    }

    @Override
    default List<BatchReads.KeyAndSize> sizes(String prefix, String after) {
        return Listings.listSizes(file(), prefix, after);
    }

    @Override
    default Page page(Optional<Mark> after, int limit) {
        return Listings.readListingPage(file(), after, limit);
    }

    @Override
    default List<Metachunk> metachunks(VersionId version, long offset, int limit) {
        return MetachunkTable.listFromOffset(file(), Ids.toBytes(version), offset, limit);
    }

    @Override
    default Optional<List<Metachunk>> metachunks(Generation generation) {
        return kept(generation.key(), generation.version())
                .filter(found -> found.head().size() == generation.length()
                        && found.digest().equals(generation.digest()))
                .map(found -> MetachunkTable.requireAll(file(), Ids.toBytes(generation.version()), found.metachunks()));
    }

    @Override
    default List<Optional<Metachunk>> only(List<VersionId> versions) {
        return MetachunkTable.singleMetachunks(file(), versions);
    }

    @Override
    default List<ObjectVersion> sample(int count, long seed) {
        return VersionTable.sample(file(), count, new SplittableRandom(seed));
    }

    @Override
    default Optional<UploadEntry> upload(UploadId upload) {
        return UploadTable.find(file(), upload);
    }

    @Override
    default List<PartStat> parts(UploadId upload, int after, int limit) {
        return UploadTable.listParts(file(), upload, after, limit).stream().map(UploadTable.Part::stat).toList();
    }

    @Override
    default UploadListing uploads(UploadListRequest request) {
        return Listings.listUploads(file(), request);
    }

    @Override
    default WriteState write(WriteId write) {
        return WriteTable.state(file(), write);
    }

    @Override
    default int staged(WriteId write) {
        return MetachunkTable.firstMissing(file(), Ids.toBytes(write));
    }
}
