package io.spillway.tiering.policy;

import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.registry.PolicyRecords.PolicyRecord;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.policy.Policy;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.policy.check.PolicyChecker.LoadedPolicy;
import io.spillway.policy.language.TargetPrices;

/** Compiles the text of a policy, whose names are those within its namespace, to a policy with qualified names. */
final class PolicyCompiler {
    private final PolicyChecker checker = new PolicyChecker();
    private final TargetRecords targets;
    private final Function<NamespaceName, Set<String>> storagePolicies;

    PolicyCompiler(TargetRecords targets, Function<NamespaceName, Set<String>> storagePolicies) {
        this.targets = targets;
        this.storagePolicies = storagePolicies;
    }

    /** @param more targets that do not exist yet */
    CheckResult check(NamespaceName namespace, String text, Set<String> more, TargetPrices prices) {
        CheckResult result = checker.check(text, known(namespace, more), within(namespace, prices));
        return result instanceof CheckResult.Accepted(Policy policy)
                ? new CheckResult.Accepted(policy.qualified(namespace.prefix()))
                : result;
    }

    LoadedPolicy reread(PolicyRecord record, TargetPrices prices) {
        NamespaceName namespace = NamespaceName.of(record.policy());
        LoadedPolicy standing = checker.reread(NamespaceName.local(record.policy()), record.text(),
                known(namespace, Set.of()), within(namespace, prices));
        Policy policy = standing.policy().qualified(namespace.prefix());
        return standing instanceof LoadedPolicy.Frozen(_, var problems)
                ? new LoadedPolicy.Frozen(policy, problems)
                : new LoadedPolicy.Valid(policy);
    }

    private static TargetPrices within(NamespaceName namespace, TargetPrices prices) {
        return (target, months) -> NamespaceName.DEFAULT.contains(target)
                ? prices.worthwhile(namespace.qualify(target), months)
                : TargetPrices.NONE.worthwhile(target, months);
    }

    private PolicyChecker.KnownNames known(NamespaceName namespace, Set<String> more) {
        return new PolicyChecker.KnownNames(Stream.concat(targets.list().stream().map(TargetRecord::name),
                more.stream())
                .filter(namespace::contains).map(NamespaceName::local).collect(Collectors.toSet()),
                storagePolicies.apply(namespace));
    }
}
