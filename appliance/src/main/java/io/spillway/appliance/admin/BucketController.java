package io.spillway.appliance.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.micronaut.core.annotation.Nullable;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.BucketsAnswer;
import io.spillway.admin.ListingAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.account.Quotas;
import io.spillway.cluster.api.account.ContainerQuota;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.policy.due.Outlook.Due;
import io.spillway.tiering.status.ObjectHistory;

/** Buckets of all accounts and the objects in them, page by page. */
@Controller("/v1")
@ExecuteOn(TaskExecutors.BLOCKING)
public class BucketController {
    private static final int PAGE_SIZE = 100;

    private final ObjectHistory history;
    private final Quotas quotas;

    BucketController(ObjectHistory history, Quotas quotas) {
        this.history = history;
        this.quotas = quotas;
    }

    /** Lists up to 100 buckets in name order, starting after {@code after}. */
    @Get("/buckets")
    @Needs(Role.VIEWER)
    BucketsAnswer buckets(@Nullable @QueryValue String after) throws ObjectStoreException {
        List<ContainerEntry> page = history.buckets(RequestNamespace.current(),
                Optional.ofNullable(after).map(RequestNamespace::qualifyBucket), PAGE_SIZE + 1);
        List<BucketsAnswer.Bucket> buckets = new ArrayList<>();
        for (ContainerEntry bucket : page.subList(0, Math.min(PAGE_SIZE, page.size()))) {
            buckets.add(toAnswer(bucket));
        }
        return new BucketsAnswer(buckets, page.size() > PAGE_SIZE ? buckets.getLast().bucket() : null);
    }

    /** Lists up to 100 objects with {@code prefix} after {@code after}, with their locations and next transitions. */
    @Get("/objects")
    @Needs(Role.VIEWER)
    ListingAnswer objects(@QueryValue String bucket, @Nullable @QueryValue String prefix,
            @Nullable @QueryValue String after) throws ObjectStoreException {
        ObjectHistory.Listing listing = history.list(RequestNamespace.qualifyBucket(bucket),
                prefix == null ? "" : prefix,
                Optional.ofNullable(after).map(key -> Parameter.read(ObjectKey::new, key)), PAGE_SIZE);
        return new ListingAnswer(listing.objects().stream().map(BucketController::toAnswer).toList(),
                listing.next().map(ObjectKey::value).orElse(null));
    }

    /** Reports a damaged bucket in its own entry, so that the listing still succeeds. */
    private BucketsAnswer.Bucket toAnswer(ContainerEntry bucket) {
        String name = bucket.name().value();
        String account = bucket.account().value();
        try {
            ContainerQuota holds = quotas.bucket(bucket.name());
            return new BucketsAnswer.Bucket(name, account, holds.objects(), holds.bytes(),
                    holds.mostObjects().orElse(null), holds.mostBytes().orElse(null), null);
        } catch (ObjectStoreException e) {
            return new BucketsAnswer.Bucket(name, account, 0, 0, null, null, String.valueOf(e.getMessage()));
        }
    }

    public static ListingAnswer.Entry toAnswer(ObjectHistory.ListedObject listed) {
        var object = listed.object();
        Optional<Due> next = listed.next();
        return new ListingAnswer.Entry(object.generation().key().value(), object.generation().length(),
                object.created(), object.lastRead().orElse(null), object.target().orElse(null), object.local(),
                object.intended(), next.map(due -> due.then().toString()).orElse(null),
                next.map(HistoryController::dueAt).orElse(null), next.map(Due::rule).orElse(null), listed.lost());
    }
}
