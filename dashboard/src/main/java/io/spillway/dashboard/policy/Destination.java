package io.spillway.dashboard.policy;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.micronaut.http.HttpStatus;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.BucketsAnswer;
import io.spillway.admin.BucketsAnswer.Bucket;
import io.spillway.admin.PolicyAnswer;
import io.spillway.admin.call.ObjectCalls;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.dashboard.Visit;
import io.spillway.policy.scope.Glob;
import io.spillway.policy.scope.Scope;

/**
 * A policy that a new rule can go into. A bucket has one policy and a policy has one account, so a rule for all buckets
 * can need several.
 *
 * @param policy empty for a new policy
 * @param buckets names or patterns
 */
public record Destination(Optional<PolicyAnswer> policy, String account, List<String> buckets) {

    /** Returns at least one destination, with new policies first. An empty bucket name means all buckets. */
    static List<Destination> of(Visit visit, List<PolicyAnswer> policies, String bucket)
            throws UnreachableException, RefusedException {
        Set<PolicyAnswer> governing = new LinkedHashSet<>();
        Map<String, List<String>> ungoverned = new TreeMap<>();
        for (Bucket one : existingBuckets(visit)) {
            if (bucket.isEmpty() || bucket.equals(NamespaceName.local(one.bucket()))) {
                policies.stream().filter(policy -> governs(policy, one)).findFirst().ifPresentOrElse(governing::add,
                        () -> ungoverned.computeIfAbsent(one.account(), _ -> new ArrayList<>())
                                .add(NamespaceName.local(one.bucket())));
            }
        }
        if (governing.isEmpty() && ungoverned.isEmpty()) {
            // An offload creates its bucket later, under the policy that covers its name.
            policies.stream().filter(policy -> bucket.isEmpty()
                    || policy.containers().stream()
                            .anyMatch(pattern -> new Glob(NamespaceName.local(pattern)).matches(bucket)))
                    .forEach(governing::add);
            if (!bucket.isEmpty() && governing.isEmpty()) {
                throw new RefusedException("there is no bucket " + bucket + "; choose one under Buckets",
                        HttpStatus.NOT_FOUND.getCode());
            }
        }
        List<Destination> all = new ArrayList<>();
        ungoverned.forEach((account, names) -> {
            boolean wholeAccount = bucket.isEmpty()
                    && policies.stream().noneMatch(policy -> policy.account().equals(account));
            all.add(new Destination(Optional.empty(), account, wholeAccount ? List.of("*") : names));
        });
        governing.forEach(
                policy -> all.add(new Destination(Optional.of(policy), policy.account(), policy.containers())));
        return all.isEmpty()
                ? List.of(new Destination(Optional.empty(), AccountName.DEFAULT.value(), List.of("*")))
                : all;
    }

    private static boolean governs(PolicyAnswer policy, Bucket bucket) {
        return new Scope(policy.account(), policy.containers().stream().map(Glob::new).toList())
                .covers(bucket.account(), bucket.bucket());
    }

    private static List<Bucket> existingBuckets(Visit visit) throws UnreachableException, RefusedException {
        BucketsAnswer page = visit.call(ObjectCalls.buckets());
        List<Bucket> all = new ArrayList<>(page.buckets());
        while (page.next() != null) {
            page = visit.call(ObjectCalls.buckets(Map.of("after", page.next())));
            all.addAll(page.buckets());
        }
        return all;
    }

    public String id() {
        return policy.map(PolicyAnswer::policy).orElse("new." + account);
    }

    public String label() {
        return policy.map(known -> "policy " + known.policy()).orElse("a new policy for account " + account);
    }
}
