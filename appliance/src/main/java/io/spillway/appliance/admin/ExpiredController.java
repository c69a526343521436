package io.spillway.appliance.admin;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.micronaut.core.annotation.Nullable;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.ExpiredAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Expiry.Expired;
import io.spillway.cluster.api.transition.Expiry.Held;
import io.spillway.cluster.api.transition.Expiry.Position;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.policy.PolicyScheduler;
import io.spillway.tiering.recall.Recalls;
import io.spillway.tiering.status.ObjectHistory;
import io.spillway.tiering.status.TierStatistics;

/** Lists, restores and purges expired objects, and releases the expiry brake. */
@Controller("/v1/expired")
@ExecuteOn(TaskExecutors.BLOCKING)
public class ExpiredController {
    private static final int PAGE_SIZE = 500;

    private final TieringEngine engine;
    private final Expiry expiry;
    private final Recalls recalls;
    private final PolicyRegistry policies;
    private final PolicyScheduler policyScheduler;
    private final TierStatistics tierStatistics;
    private final ObjectHistory history;
    private final Clock clock;

    ExpiredController(TieringEngine engine, Recalls recalls, PolicyRegistry policies, PolicyScheduler policyScheduler,
            TierStatistics tierStatistics, ObjectHistory history, Clock clock) {
        this.engine = engine;
        this.expiry = engine.directory().expiry();
        this.recalls = recalls;
        this.policies = policies;
        this.policyScheduler = policyScheduler;
        this.tierStatistics = tierStatistics;
        this.history = history;
        this.clock = clock;
    }

    /** Lists the buckets in which expired objects still use space. */
    @Get
    @Needs(Role.VIEWER)
    List<ExpiredAnswer.Aside> buckets() throws ObjectStoreException {
        List<ExpiredAnswer.Aside> buckets = new ArrayList<>();
        List<ContainerEntry> page = history.buckets(RequestNamespace.current(), Optional.empty(), PAGE_SIZE);
        while (!page.isEmpty()) {
            for (ContainerEntry bucket : page) {
                Expiry.Aside aside = expiry.softDeletedUsage(bucket.ref());
                if (aside.versions() > 0) {
                    buckets.add(new ExpiredAnswer.Aside(bucket.name().value(), aside.versions(), aside.bytes()));
                }
            }
            page = history.buckets(RequestNamespace.current(), Optional.of(page.getLast().name()), PAGE_SIZE);
        }
        return buckets;
    }

    private ContainerRef findContainer(String bucket) throws ObjectStoreException {
        return recalls.bucket(RequestNamespace.qualifyBucket(bucket)).ref();
    }

    /** Lists a page of expired objects with the prefix. */
    @Get("/{bucket}")
    @Needs(Role.VIEWER)
    ExpiredAnswer list(String bucket, @Nullable @QueryValue String prefix, @Nullable @QueryValue String from)
            throws ObjectStoreException {
        ContainerRef container = findContainer(bucket);
        List<Expired> page = listExpiredPage(container, prefix, from);
        return new ExpiredAnswer(page.stream().map(ExpiredController::toAnswer).toList(),
                toHeldAnswers(expiry.brakedPolicies(container)), nextCursor(page));
    }

    static ExpiredAnswer.Expired toAnswer(Expired gone) {
        return new ExpiredAnswer.Expired(gone.key().value(), gone.version().value(), gone.bytes(), gone.marked(),
                gone.at(), gone.until(), gone.policy(), gone.rule());
    }

    private List<Expired> listExpiredPage(ContainerRef container, @Nullable String prefix, @Nullable String from)
            throws ObjectStoreException {
        return expiry.listExpired(container, prefix == null ? "" : prefix, Optional.ofNullable(from).map(
                ExpiredController::parseCursor), PAGE_SIZE);
    }

    /** Parses a VERSION/KEY cursor. The key comes last because it may contain slashes. */
    private static Position parseCursor(String from) {
        String[] parts = from.split("/", 2);
        return new Position(Parameter.read(ObjectKey::new, parts.length == 2 ? parts[1] : ""),
                Parameter.read(VersionId::new, parts[0]));
    }

    private static @Nullable String nextCursor(List<Expired> page) {
        return page.size() < PAGE_SIZE ? null : page.getLast().version().value() + "/" + page.getLast().key();
    }

    /** A version that is not in force any more expires nothing, held or not. */
    private List<ExpiredAnswer.Held> toHeldAnswers(List<Held> held) {
        return held.stream().filter(each -> policies.newest(each.policy())
                .filter(newest -> newest.number() == each.version()).isPresent())
                .map(each -> new ExpiredAnswer.Held(each.policy(), each.version(), each.since())).toList();
    }

    /** Restores a page of expired objects, and exempts them from rules for 30 days. */
    @Post("/{bucket}/restore")
    @Needs(Role.AUTHOR)
    ExpiredAnswer.BroughtBack restore(String bucket, @Body Wanted wanted) throws ObjectStoreException {
        ContainerRef container = findContainer(bucket);
        List<Expired> page = listExpiredPage(container, wanted.key() == null ? wanted.prefix() : wanted.key(),
                wanted.from());
        List<Expired> lost = new ArrayList<>();
        List<Expired> whole = new ArrayList<>();
        for (Expired gone : page.stream().filter(wanted::matches).toList()) {
            // A marker has no bytes; the object that it hides may have lost its own.
            VersionId object = gone.marked()
                    ? history.newestHiddenVersion(container, gone.key()).orElse(gone.version())
                    : gone.version();
            (tierStatistics.isLost(container, gone.key(), object) ? lost : whole).add(gone);
        }
        Set<VersionId> back = Set.copyOf(expiry.undelete(container, whole.stream().map(Expired::version).toList(),
                clock.instant().plus(Recalls.DEFAULT_PIN_DURATION)));
        return new ExpiredAnswer.BroughtBack(back.size(), whole.stream().filter(gone -> back.contains(gone.version()))
                .mapToLong(Expired::bytes).sum(),
                whole.stream().filter(gone -> !back.contains(gone.version())).map(
                        gone -> gone.key().value()).toList(),
                lost.stream().map(gone -> gone.key().value()).toList(),
                nextCursor(page));
    }

    /** Permanently deletes a page of expired objects. */
    @Post("/{bucket}/drop")
    @Needs(Role.OPERATOR)
    ExpiredAnswer.Dropped drop(String bucket, @Body Wanted wanted) throws ObjectStoreException {
        ContainerRef container = findContainer(bucket);
        List<Expired> page = listExpiredPage(container, wanted.key() == null ? wanted.prefix() : wanted.key(),
                wanted.from());
        List<Expired> asked = page.stream().filter(wanted::matches).toList();
        List<Expired> gone = asked.stream().filter(each -> !each.marked()).toList();
        expiry.purge(container, gone.stream().map(Expired::version).toList());
        return new ExpiredAnswer.Dropped(gone.size(), gone.stream().mapToLong(Expired::bytes).sum(),
                asked.size() - gone.size(), nextCursor(page));
    }

    /** Selects expired objects by key, version, prefix or rule; by default all. */
    @Serdeable
    record Wanted(@Nullable String key, @Nullable String version, @Nullable String prefix, @Nullable String rule,
            @Nullable String from) {
        boolean matches(Expired gone) {
            return (key == null || gone.key().value().equals(key)) && (rule == null || gone.rule().equals(rule))
                    && (version == null || gone.version().value().equals(version));
        }
    }

    /** Releases the bucket's expiry brake for a limited time. */
    @Post("/{bucket}/allow")
    @Needs(Role.OPERATOR)
    ExpiredAnswer.LetGo allow(String bucket, @Body Allowed allowed) throws ObjectStoreException {
        ContainerRef container = findContainer(bucket);
        Instant now = clock.instant();
        Duration time = allowed.time() == null ? pastNextRuns(container, now) : Parameter.parseDuration(allowed.time());
        List<Held> let = expiry.releaseBrake(container, time);
        engine.brakes().refresh();
        return new ExpiredAnswer.LetGo(toHeldAnswers(let), now.plus(time));
    }

    private Duration pastNextRuns(ContainerRef container, Instant now) throws ObjectStoreException {
        return expiry.brakedPolicies(container).stream()
                .flatMap(held -> policyScheduler.nextRunTime(held.policy().split(":")[0])
                        .stream())
                .map(next -> Duration.between(now, next)).filter(Duration::isPositive)
                .max(Comparator.naturalOrder()).orElse(Duration.ZERO).plus(Expiry.BRAKE_WINDOW);
    }

    /** How long, such as {@code 7d}. Without it for a day, and until a day after the policy's next run. */
    @Serdeable
    record Allowed(@Nullable String time) {}
}
