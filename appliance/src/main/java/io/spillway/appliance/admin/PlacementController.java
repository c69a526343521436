package io.spillway.appliance.admin;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.micronaut.core.annotation.Nullable;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.PlacementAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.AdminServer.NodeDescription;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.account.AccessKeyRegister;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ArchivedObjects.Restoration;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Authoriser.Resource;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.cluster.api.view.ClusterView.ObjectPlacement;
import io.spillway.gateway.s3.auth.UrlPresigner;
import io.spillway.keys.AccountKeys;
import io.spillway.tier.engine.TieringEngine;

/** Where the bytes of an object are. */
@Controller("/v1/placement")
@ExecuteOn(TaskExecutors.BLOCKING)
public class PlacementController {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration URL_LIFETIME = Duration.ofMinutes(5);

    private static final Principal ADMINISTRATOR = new Principal.SystemPrincipal("administration");

    private final ClusterView view;
    private final AccessKeyRegister keys;
    private final NodeDescription nodeDescription;
    private final Clock clock;
    private final AccountKeys accountKeys;
    private final TieringEngine engine;

    PlacementController(ClusterView view, AccessKeyRegister keys, NodeDescription nodeDescription, Clock clock,
            AccountKeys accountKeys,
            TieringEngine engine) {
        this.accountKeys = accountKeys;
        this.engine = engine;
        this.view = view;
        this.keys = keys;
        this.nodeDescription = nodeDescription;
        this.clock = clock;
    }

    /**
     * Every slice of the object's current version, or of the one named, with the chunks and the remote copy of each.
     */
    @Get
    @Needs(Role.VIEWER)
    PlacementAnswer placement(@QueryValue String bucket, @QueryValue String key, @Nullable @QueryValue String version)
            throws ObjectStoreException {
        ObjectRef current = ObjectRef.current(RequestNamespace.qualifyBucket(bucket),
                Parameter.read(ObjectKey::new, key));
        ObjectRef asked = version == null ? current : current.atVersion(Parameter.read(VersionId::parse, version));
        return toAnswer(view.explain(context(), asked));
    }

    /** Creates a presigned S3 URL that downloads the object. */
    @Post("/download")
    @Needs(Role.OPERATOR)
    PlacementAnswer.Download download(@Body Wanted wanted) throws ObjectStoreException {
        ObjectRef object = ObjectRef.current(RequestNamespace.qualifyBucket(String.valueOf(wanted.bucket())),
                Parameter.read(ObjectKey::new, String.valueOf(wanted.key())));
        Instant now = clock.instant();
        AccountName account = view.explain(context(), object).account();
        AccessKey key = keys.list().stream().filter(entry -> entry.account().equals(account)
                && entry.rights().allow(Action.READ_OBJECT,
                        new Resource.ObjectResource(account, object.container(), object.key())))
                .flatMap(entry -> keys.find(entry.id()).stream()).findFirst()
                .orElseThrow(() -> new HttpStatusException(HttpStatus.CONFLICT, "account " + account
                        + " has no access key that may read this object; make one with: spillway key create --account "
                        + account));
        return new PlacementAnswer.Download(
                new UrlPresigner(nodeDescription.s3At(wanted.host()), nodeDescription.configuration().s3().region())
                        .presignDownload(key, object, now, URL_LIFETIME).toString(),
                now.plus(URL_LIFETIME));
    }

    /** Names the requested object, and the {@code host} by which the caller reaches this machine. */
    @Serdeable
    record Wanted(@Nullable String bucket, @Nullable String key, @Nullable String host) {}

    private RequestContext context() {
        return new RequestContext(ADMINISTRATOR, UUID.randomUUID().toString(), clock.instant().plus(REQUEST_TIMEOUT));
    }

    private PlacementAnswer toAnswer(ObjectPlacement placement) {
        ObjectStat stat = placement.stat();
        return new PlacementAnswer(stat.ref().container().toString(), stat.ref().key().toString(),
                stat.publicId().orElse(stat.version()).toString(), placement.account().toString(), stat.size(),
                stat.etag(), stat.modified(),
                stat.tags().pairs(), stat.storagePolicy().toString(), stat.storageClass(),
                describeArchiveState(placement), describeLock(stat),
                placement.versions().stream().map(this::toAnswer).toList(),
                placement.metachunks().stream().map(this::toAnswer).toList());
    }

    private @Nullable String describeLock(ObjectStat stat) {
        boolean held = stat.lock().hold().equals(Optional.of(ObjectLock.LegalHold.ON));
        Optional<String> retained = stat.lock().retention().filter(given -> given.until().isAfter(clock.instant()))
                .map(given -> given.mode().name().toLowerCase(Locale.ROOT) + " until " + given.until());
        Optional<String> freed = stat.lock().freed().filter(entry -> !entry.deletable())
                .map(_ -> "the only copy of a freed file");
        String terms = Stream.of(Optional.of("legal hold").filter(_ -> held), retained, freed).flatMap(Optional::stream)
                .collect(Collectors.joining(", "));
        return terms.isEmpty() ? null : terms;
    }

    private PlacementAnswer.Version toAnswer(VersionListing.Entry entry) {
        return switch (entry) {
            case VersionListing.Version version -> new PlacementAnswer.Version(version.id().toString(),
                    version.stat().modified(), version.stat().size(), describeLock(version.stat()),
                    version.stat().etag());
            case VersionListing.Marker marker -> new PlacementAnswer.Version(marker.id().toString(),
                    marker.marker().modified(), null, null, null);
        };
    }

    private @Nullable String describeArchiveState(ObjectPlacement placement) {
        Optional<Restoration> restoration = placement.metachunks().stream().map(ObjectPlacement.Metachunk::location)
                .filter(Location.Remote.class::isInstance).map(location -> ((Location.Remote) location).copy())
                .findFirst().flatMap(engine.restores()::find);
        return restoration.map(known -> switch (known) {
            case Restoration.InProgress _ -> "is being restored";
            case Restoration.Done(Instant end) -> "restored, can be read until " + end;
        }).orElse(placement.stat().isArchived() ? "has to be restored before it is read" : null);
    }

    private PlacementAnswer.Metachunk toAnswer(ObjectPlacement.Metachunk metachunk) {
        return switch (metachunk.location()) {
            case Location.Near near -> toAnswer(metachunk, near, null);
            case Location.Both(Location.Near near, RemoteCopy copy) -> toAnswer(metachunk, near, toRemoteAnswer(copy));
            case Location.Remote(RemoteCopy copy) -> new PlacementAnswer.Metachunk(metachunk.offset(),
                    metachunk.length(), List.of(), false, toRemoteAnswer(copy), false);
        };
    }

    private PlacementAnswer.Metachunk toAnswer(ObjectPlacement.Metachunk metachunk, Location.Near near,
            PlacementAnswer.@Nullable Remote remote) {
        return switch (near) {
            case Location.Local(List<ChunkReplica> replicas) -> new PlacementAnswer.Metachunk(metachunk.offset(),
                    metachunk.length(), toChunkAnswers(replicas), false, remote, metachunk.lost());
            case Location.Inline _ -> new PlacementAnswer.Metachunk(metachunk.offset(), metachunk.length(), List.of(),
                    true, remote, metachunk.lost());
        };
    }

    private static List<PlacementAnswer.Chunk> toChunkAnswers(List<ChunkReplica> replicas) {
        return replicas.stream().filter(ChunkReplica::isMade)
                .map(replica -> new PlacementAnswer.Chunk(replica.chunk().toString(),
                        replica.node().toString(), replica.volume().toString(),
                        replica.fragment().map(fragment -> fragment.code().toString()).orElse(null),
                        replica.fragment().map(Location.Fragment::index).orElse(null)))
                .toList();
    }

    private PlacementAnswer.Remote toRemoteAnswer(RemoteCopy copy) {
        // The location of a pair holds two fingerprints instead of a bucket name, so it is omitted.
        String bucket = TargetRecords.members(copy.target()).size() == 1 ? copy.bucket() : null;
        return new PlacementAnswer.Remote(copy.target(), bucket, copy.key(), copy.version().orElse(null),
                copy.offset(), copy.stored(), accountKeys.isShredded(copy.key()));
    }
}
