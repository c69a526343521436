package io.spillway.appliance.admin;

import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AccountAnswer;
import io.spillway.admin.AccountAnswer.RemovedAccountAnswer;
import io.spillway.admin.AccountAnswer.Share;
import io.spillway.admin.BucketAnswer;
import io.spillway.admin.UsageAnswer;
import io.spillway.admin.call.AccountCalls;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.account.Quotas;
import io.spillway.cluster.account.Quotas.AccountQuota;
import io.spillway.cluster.api.account.AccessKeyRegister;
import io.spillway.cluster.api.account.BucketUsage;
import io.spillway.cluster.api.account.ContainerQuota;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.identity.grant.NamedGrants;
import io.spillway.notifications.WebhookException;
import io.spillway.notifications.Webhooks;
import io.spillway.tiering.TierException;
import io.spillway.tiering.status.TierStatistics;
import io.spillway.tiering.status.TierStatistics.Count;
import io.spillway.tiering.targets.admin.TargetAdministration;
import org.jspecify.annotations.Nullable;

/** Reports the usage of accounts and buckets, and manages their quotas. */
@Controller("/v1")
@ExecuteOn(TaskExecutors.BLOCKING)
public class QuotaController {
    /** Keeps each request of an account's deletion well below the timeouts of clients and proxies. */
    private static final Duration SWEEP_SLICE = Duration.ofSeconds(20);

    private final Quotas quotas;
    private final AccessKeyRegister keys;
    private final TierStatistics tierStatistics;
    private final Optional<NamedGrants> grants;
    private final Webhooks webhooks;
    private final TargetAdministration targets;

    QuotaController(Quotas quotas, AccessKeyRegister keys, TierStatistics tierStatistics, Optional<NamedGrants> grants,
            Webhooks webhooks, TargetAdministration targets) {
        this.webhooks = webhooks;
        this.targets = targets;
        this.grants = grants;
        this.tierStatistics = tierStatistics;
        this.quotas = quotas;
        this.keys = keys;
    }

    /** Every account, by name. */
    @Get("/accounts")
    @Needs(Role.VIEWER)
    List<AccountAnswer> accounts() {
        return quotas.accounts().stream()
                .filter(quota -> RequestNamespace.contains(quota.account())).map(QuotaController::toAnswer).toList();
    }

    /** Changes the limits that the body names; the others stay. */
    @Post("/accounts/{name}/quota")
    @Needs(Role.OPERATOR)
    AccountAnswer limitAccount(String name, @Body Map<String, String> limits) throws ObjectStoreException {
        try {
            return toAnswer(
                    quotas.setLimits(RequestNamespace.qualifyAccount(name), parseLimitChanges(limits, "default")));
        } catch (IllegalArgumentException e) {
            throw new HttpStatusException(HttpStatus.NOT_FOUND, e.getMessage());
        }
    }

    /** What each bucket holds, by account and name, about a second ago. Where its bytes are is counted less often. */
    @Get("/usage")
    @Needs(Role.VIEWER)
    List<UsageAnswer> usage() {
        Optional<Count> count = tierStatistics.latest();
        return quotas.usages().stream()
                .filter(bucket -> RequestNamespace.contains(bucket.account()))
                .map(bucket -> toAnswer(bucket, count.map(all -> all.buckets().getOrDefault(bucket.bucket(), Map.of())),
                        count.map(all -> all.lostBytesByBucket().get(bucket.bucket())).orElse(0L)))
                .toList();
    }

    /** Recounts every bucket, corrects its usage, and returns the differences. */
    @Post("/usage/recounts")
    @Needs(Role.OPERATOR)
    List<UsageAnswer> recount() throws ObjectStoreException {
        return quotas.recount().stream().map(wrong -> toAnswer(wrong, Optional.of(Map.of()), 0)).toList();
    }

    private static UsageAnswer toAnswer(BucketUsage bucket, Optional<Map<String, Long>> onlyInTargets, long lostBytes) {
        Usage usage = bucket.usage();
        return new UsageAnswer(bucket.account().value(), bucket.bucket().value(), usage.objects(), usage.bytes(),
                usage.former(), usage.formerBytes(), onlyInTargets.orElse(null), lostBytes);
    }

    /**
     * Removes an account with its keys, limits and webhooks, and the grants to it; refused while it has buckets. With
     * {@code after}, which is {@code /} at first, a long removal pauses and answers with {@code next}. Repeat the request
     * with that value until {@code next} is absent.
     */
    @Delete("/accounts/{name}")
    @Needs(Role.OPERATOR)
    RemovedAccountAnswer removeAccount(String name, @Nullable @QueryValue String after) {
        AccountName account = RequestNamespace.qualifyAccount(name);
        if (after != null && !after.equals(AccountCalls.START)) {
            if (!isDeleted(account)) {
                throw new HttpStatusException(HttpStatus.CONFLICT, "account " + account
                        + " was created again before all"
                        + " grants to its predecessor were removed; delete it again, or review the object ACLs");
            }
            return new RemovedAccountAnswer(name, 0, removeFromObjectAcls(account, after));
        }
        int removedKeys;
        try {
            removedKeys = keys.removeAccount(account);
        } catch (IllegalArgumentException e) {
            if (isDeleted(account)) {
                // This completes a removal that was interrupted, or that an earlier release made.
                removeGrants(account);
                String next = removeFromObjectAcls(account, after);
                if (next != null) {
                    return new RemovedAccountAnswer(name, 0, next);
                }
            }
            throw new HttpStatusException(HttpStatus.CONFLICT, e.getMessage());
        }
        removeGrants(account);
        return new RemovedAccountAnswer(name, removedKeys, removeFromObjectAcls(account, after));
    }

    private boolean isDeleted(AccountName account) {
        return grants.filter(named -> !named.hasAccount(account)).isPresent();
    }

    /** Returns where the next request resumes, or null at the end. It pauses only for a client that can resume. */
    private @Nullable String removeFromObjectAcls(AccountName account, @Nullable String after) {
        long start = System.nanoTime();
        try {
            return grants.isEmpty()
                    ? null
                    : grants.get().removeFromObjectAcls(account, after == null ? AccountCalls.START : after,
                            () -> after != null && System.nanoTime() - start > SWEEP_SLICE.toNanos()).orElse(null);
        } catch (IamException e) {
            throw grantsRemain(account, e);
        }
    }

    private void removeGrants(AccountName account) {
        try {
            if (grants.isPresent()) {
                grants.get().removeAccount(account);
            }
            for (Webhooks.WebhookStatus status : webhooks.list()) {
                if (status.webhook().account().equals(Optional.of(account))) {
                    webhooks.remove(status.webhook().name());
                }
            }
            List<String> local = List.of(NamespaceName.local(account.value()));
            for (TargetAdministration.TargetDescription target : targets.list()) {
                if (RequestNamespace.contains(target.record().name()) && target.accounts().containsAll(local)) {
                    var _ = targets.accounts(target.record().name(), List.of(), local);
                }
            }
        } catch (WebhookException | TierException | ObjectStoreException e) {
            throw grantsRemain(HttpStatus.CONFLICT, account, String.valueOf(e.getMessage()));
        } catch (IamException e) {
            throw grantsRemain(account, e);
        }
    }

    private static HttpStatusException grantsRemain(AccountName account, IamException e) {
        return grantsRemain(
                e.code() == IamException.Code.UNAVAILABLE ? HttpStatus.SERVICE_UNAVAILABLE : HttpStatus.CONFLICT,
                account, e.text());
    }

    private static HttpStatusException grantsRemain(HttpStatus status, AccountName account, String cause) {
        return new HttpStatusException(status, "there is no account " + account
                + " now, but grants to it may remain; delete it again before you reuse its name. " + cause);
    }

    /** Parses quota changes. An empty value removes that quota. */
    private static Map<Limit, Optional<Long>> parseLimitChanges(Map<String, String> limits, String removalKeyword) {
        Map<Limit, Optional<Long>> changes = new EnumMap<>(Limit.class);
        limits.forEach((limit, most) -> changes.put(Parameter.read(QuotaController::parseLimit, limit),
                most.equals(removalKeyword)
                        ? Optional.empty()
                        : Optional.of(Parameter.read(QuotaController::parseLimitValue, most))));
        return changes;
    }

    @Get("/buckets/{name}/quota")
    @Needs(Role.VIEWER)
    BucketAnswer bucket(String name) throws ObjectStoreException {
        return toAnswer(name, quotas.bucket(RequestNamespace.qualifyBucket(name)));
    }

    /** Changes the limits that the body names, objects or bytes; the other stays. */
    @Post("/buckets/{name}/quota")
    @Needs(Role.OPERATOR)
    BucketAnswer limitBucket(String name, @Body Map<String, String> limits) throws ObjectStoreException {
        try {
            return toAnswer(name,
                    quotas.setLimits(RequestNamespace.qualifyBucket(name), parseLimitChanges(limits, "none")));
        } catch (IllegalArgumentException e) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, e.getMessage());
        }
    }

    private static Limit parseLimit(String name) {
        try {
            return Limit.valueOf(name.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "\"" + name + "\" is not a valid limit; there are buckets, objects, bytes, uploads", e);
        }
    }

    private static long parseLimitValue(String text) {
        if (text.equals("none")) {
            return Long.MAX_VALUE;
        }
        if (!text.matches("\\d{1,18}")) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" is not a valid limit; write a number, none or default");
        }
        return Long.parseLong(text);
    }

    private static AccountAnswer toAnswer(AccountQuota quota) {
        return new AccountAnswer(quota.account().toString(), usageAndLimit(quota, Limit.BUCKETS),
                usageAndLimit(quota, Limit.OBJECTS),
                usageAndLimit(quota, Limit.BYTES), usageAndLimit(quota, Limit.UPLOADS));
    }

    private static Share usageAndLimit(AccountQuota quota, Limit limit) {
        Long may = quota.limits().get(limit);
        return new Share(quota.usage().getOrDefault(limit, 0L), may == null || may == Long.MAX_VALUE ? null : may);
    }

    private static BucketAnswer toAnswer(String name, ContainerQuota quota) {
        return new BucketAnswer(name, new Share(quota.objects(), quota.mostObjects().orElse(null)),
                new Share(quota.bytes(), quota.mostBytes().orElse(null)));
    }
}
