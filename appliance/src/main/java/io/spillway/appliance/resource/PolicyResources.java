package io.spillway.appliance.resource;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.admin.ResourceType;
import io.spillway.appliance.resource.ResourceKind.Checked;
import io.spillway.appliance.resource.ResourceKind.Use;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.policy.Policy;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.yaml.Problem;
import io.spillway.tiering.cost.price.PriceCatalog;
import io.spillway.tiering.policy.PolicyRegistry;
import jakarta.inject.Singleton;

/** Policies, as their texts. */
@Singleton
record PolicyResources(PolicyRecords records, PolicyRegistry policies, PriceCatalog prices) implements ResourceKind {
    private static final Map<String, Use> ALLOWED_SETTINGS = ResourceKind
            .buildKeyTable(Map.of(Use.KEPT, ResourceType.POLICY_TEXT));

    @Override
    public ResourceType type() {
        return ResourceType.POLICY;
    }

    @Override
    public Map<String, Use> keys() {
        return ALLOWED_SETTINGS;
    }

    @Override
    public List<String> names() {
        return records.list().stream().map(record -> record.policy()).toList();
    }

    @Override
    public Optional<Map<String, String>> read(String name) {
        return records.activeVersion(name).map(record -> settings(record.text()));
    }

    @Override
    public Checked check(String name, Map<String, String> wanted, PendingResources pending) throws Exception {
        String text = SettingValues.requireValue(wanted, ResourceType.POLICY_TEXT);
        Policy policy = switch (policies.check(NamespaceName.of(name), text, pending.names(ResourceType.TARGET),
                prices)) {
            case CheckResult.Accepted(Policy accepted) -> accepted;
            case CheckResult.Rejected(List<Problem> problems) -> throw new InvalidSetting("",
                    problems.getFirst().line(), problems.getFirst().message() + "; " + problems.getFirst().remedy());
        };
        if (!policy.name().equals(name)) {
            throw new InvalidSetting("", "the file has another name than its policy; call it "
                    + NamespaceName.local(policy.name()) + ".yaml");
        }
        Optional<String> obstacle = policies.activationProblem(policy, pending.names(ResourceType.POLICY));
        if (obstacle.isPresent()) {
            throw new InvalidSetting("", obstacle.get());
        }
        return new Checked(settings(text), List.of(), () -> {
            throw new InvalidSetting("", "a policy is applied through its plan; use /v1/policy-plans");
        });
    }

    /** Git may convert line endings. */
    private static Map<String, String> settings(String text) {
        return Map.of(ResourceType.POLICY_TEXT, text.replace("\r\n", "\n"));
    }
}
