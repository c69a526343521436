package io.spillway.appliance.admin;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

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
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.LeftBehindAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Expiry.Position;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.SiteClaims;
import io.spillway.replication.SitePair;
import io.spillway.replication.SitePairs;
import io.spillway.replication.failover.DivergentChanges;
import io.spillway.replication.failover.DivergentWrites;
import io.spillway.replication.failover.DivergentWrites.PageResult;
import io.spillway.replication.protocol.DivergenceCursor;
import io.spillway.replication.protocol.DivergencePage;
import io.spillway.replication.protocol.DivergenceQuery;
import io.spillway.replication.protocol.DivergentChangePage.Cursor;
import io.spillway.replication.protocol.DivergentVersion;
import io.spillway.tiering.TierException;

/** Lists, accepts and drops writes that were not replicated before a failover. */
@Controller("/v1/site/left-behind")
@ExecuteOn(TaskExecutors.BLOCKING)
public class LeftBehindController {
    private final Optional<SitePairs> sitePairs;

    LeftBehindController(Optional<SitePairs> sitePairs) {
        this.sitePairs = sitePairs;
    }

    /** Lists this site's unreplicated writes, and on the primary also the peer's. */
    @Get
    @Needs(Role.VIEWER)
    LeftBehindAnswer list(@Nullable @QueryValue String bucket, @Nullable @QueryValue String prefix,
            @Nullable @QueryValue String from) throws TierException {
        DivergenceQuery wanted = toQuery(new Chosen(bucket, null, prefix, null, null, null, null, null));
        Optional<Cursor> cursor = DivergentChangeAnswers.parseCursor(from);
        LeftBehindAnswer objects = cursor.isPresent()
                ? new LeftBehindAnswer(List.of(), null, List.of())
                : objects(wanted, from);
        return objects.next() != null
                ? objects
                : DivergentChangeAnswers.append(objects,
                        withDivergentWrites(left -> left.changes().list(wanted, cursor.orElse(Cursor.START))));
    }

    private LeftBehindAnswer objects(DivergenceQuery wanted, @Nullable String from) throws TierException {
        DivergencePage page = withDivergentWrites(left -> left.list(wanted, parseCursor(from)));
        List<ContainerName> unheard = new ArrayList<>();
        if (from == null) {
            unheard.addAll(withDivergentWrites(left -> left.unreportedBuckets(wanted)));
            unheard.addAll(withDivergentWrites(_ -> pair().orElseThrow().uncomparedBuckets()).stream()
                    .filter(name -> wanted.bucket().map(name::equals).orElse(true)).toList());
        }
        return new LeftBehindAnswer(page.objects().stream().map(left -> new LeftBehindAnswer.Left(left.here(),
                left.bucket().value(), left.key().value(), left.version().value(), left.bytes(), left.since(), null))
                .toList(), formatCursor(page.next()), unheard.stream().map(ContainerName::value).toList());
    }

    /** Accepts a page of unreplicated writes as new objects, except for keys since overwritten or deleted. */
    @Post("/take")
    @Needs(Role.OPERATOR)
    LeftBehindAnswer.Decided take(@Body Chosen chosen) throws TierException {
        Optional<ObjectKey> as = Optional.ofNullable(chosen.as()).map(text -> Parameter.read(ObjectKey::new, text));
        Work<PageResult> objects = left -> left.recover(toQuery(chosen), as, parseCursor(chosen.from()));
        return assess(chosen,
                as.isPresent()
                        ? toAnswer(withDivergentWrites(objects))
                        : resolveDivergence(chosen, objects, DivergentChanges::recover, chosen.key() == null));
    }

    /** Permanently deletes a page of unreplicated writes. */
    @Post("/drop")
    @Needs(Role.OPERATOR)
    LeftBehindAnswer.Decided drop(@Body Chosen chosen) throws TierException {
        if (chosen.as() != null) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    "\"as\" applies to take only; select an object with \"key\"");
        }
        return assess(chosen, resolveDivergence(chosen, left -> left.drop(toQuery(chosen), parseCursor(chosen.from())),
                DivergentChanges::drop, /* skipsDeletes= */ false));
    }

    /** Adds the verdict to the last page. */
    private LeftBehindAnswer.Decided assess(Chosen chosen, LeftBehindAnswer.Decided page) throws TierException {
        if (page.next() != null) {
            return page;
        }
        long selected = page.kept().stream().filter(LeftBehindAnswer.Kept::wasSelected).count();
        long skipped = selected + Objects.requireNonNullElse(chosen.skipped(), 0L);
        long matched = skipped + page.objects() + Objects.requireNonNullElse(chosen.resolved(), 0L);
        List<ContainerName> unreported = chosen.key() == null
                ? withDivergentWrites(left -> left.unreportedBuckets(toQuery(chosen)))
                : List.of();
        Assessment assessment = SiteClaims.DIVERGENCE_RESOLVED.assess(Instant.now())
                .require(SiteClaims.ANY_WRITE, matched > 0,
                        page.kept().isEmpty()
                                ? "no such object was left behind (--as skips metadata changes); see: spillway site divergent list"
                                : "only deletes were left behind; take each by its key, or drop them")
                .require(SiteClaims.NONE_SKIPPED, skipped == 0, "%,d of %,d were skipped".formatted(skipped, matched))
                .examined(SiteClaims.ALL_REPORTED, 1, unreported.stream().map(
                        bucket -> "the former primary has not yet reported its unreplicated writes in bucket " + bucket)
                        .toList());
        return new LeftBehindAnswer.Decided(page.objects(), page.bytes(), page.kept(), null,
                AssessmentAnswer.of(assessment));
    }

    private interface Resolution {
        DivergentChanges.Resolved resolve(DivergentChanges changes, DivergenceQuery wanted, Cursor after)
                throws IOException, ObjectStoreException;
    }

    private LeftBehindAnswer.Decided resolveDivergence(Chosen chosen, Work<PageResult> ofObjects, Resolution ofChanges,
            boolean skipsDeletes)
            throws TierException {
        Optional<Cursor> cursor = DivergentChangeAnswers.parseCursor(chosen.from());
        var objects = cursor.isPresent()
                ? new LeftBehindAnswer.Decided(0, 0, List.of(), null, null)
                : toAnswer(withDivergentWrites(ofObjects));
        return objects.next() != null
                ? objects
                : DivergentChangeAnswers.append(objects,
                        withDivergentWrites(left -> ofChanges.resolve(left.changes(), toQuery(chosen),
                                cursor.orElse(Cursor.START))),
                        skipsDeletes);
    }

    /**
     * Selects unreplicated writes; by default all.
     *
     * @param as a new key for a single object
     * @param from the cursor from the previous page
     * @param resolved how many writes the previous pages have resolved, for the verdict
     * @param skipped how many they have skipped
     */
    @Serdeable
    record Chosen(@Nullable String bucket, @Nullable String key, @Nullable String prefix, @Nullable String version,
            @Nullable String as, @Nullable String from, @Nullable Long resolved, @Nullable Long skipped) {}

    private static DivergenceQuery toQuery(Chosen chosen) {
        return new DivergenceQuery(
                Optional.ofNullable(chosen.bucket()).map(RequestNamespace::qualifyBucket),
                Optional.ofNullable(chosen.key()).map(text -> Parameter.read(ObjectKey::new, text)),
                Optional.ofNullable(chosen.prefix()).orElse(""),
                Optional.ofNullable(chosen.version()).map(text -> Parameter.read(VersionId::new, text)));
    }

    /** Parses a SITE/BUCKET/VERSION/KEY cursor. The key comes last because it may contain slashes. */
    private static Optional<DivergenceCursor> parseCursor(@Nullable String from) {
        return Optional.ofNullable(from).map(text -> Parameter.read(LeftBehindController::read, text));
    }

    private static DivergenceCursor read(String text) {
        String[] parts = text.split("/", 4);
        if (parts.length != 4) {
            throw new IllegalArgumentException("\"" + text + "\" is not a valid page cursor");
        }
        return new DivergenceCursor(parts[0].equals("here"), RequestNamespace.qualifyBucket(parts[1]),
                new Position(new ObjectKey(parts[3]), new VersionId(parts[2])));
    }

    private static @Nullable String formatCursor(Optional<DivergenceCursor> place) {
        return place.map(last -> (last.here() ? "here" : "there") + "/" + last.bucket() + "/"
                + last.last().version().value() + "/" + last.last().key()).orElse(null);
    }

    private static LeftBehindAnswer.Decided toAnswer(PageResult decided) {
        return new LeftBehindAnswer.Decided(decided.done().size(),
                decided.done().stream().mapToLong(DivergentVersion::bytes).sum(),
                decided.kept().stream().map(kept -> new LeftBehindAnswer.Kept(kept.object().bucket().value(),
                        kept.object().key().value(), kept.object().version().value(), kept.reason(),
                        /* delete= */ false)).toList(),
                formatCursor(decided.next()), null);
    }

    private interface Work<T> {
        T on(DivergentWrites left) throws IOException, ObjectStoreException;
    }

    private <T> T withDivergentWrites(Work<T> work) throws TierException {
        try {
            return work.on(pair().orElseThrow(SiteController::withoutSites).leftBehind());
        } catch (IOException | ObjectStoreException e) {
            throw new TierException(String.valueOf(e.getMessage()), e);
        }
    }

    private Optional<SitePair> pair() {
        return sitePairs.map(all -> all.of(RequestNamespace.current()));
    }
}
