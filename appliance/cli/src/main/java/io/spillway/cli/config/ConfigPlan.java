package io.spillway.cli.config;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.ResourceType;
import io.spillway.admin.ResourcesAnswer.DeclaredResource;
import io.spillway.admin.ResourcesAnswer.Differences;
import io.spillway.admin.ResourcesAnswer.ResourceChange;
import io.spillway.admin.ResourcesAnswer.SettingChange;
import io.spillway.admin.call.AlertCalls;
import io.spillway.admin.call.ResourceCalls;
import io.spillway.admin.call.TargetCalls;
import io.spillway.admin.call.WebhookCalls;
import io.spillway.cli.common.Confirmation;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.text.Plural;
import io.spillway.policy.scope.Scope;

/** The changes that make an appliance match a folder. */
final class ConfigPlan {
    private final AdminClient client;
    private final boolean prune;
    private final PolicyChanges policies;
    private final Map<Step, List<SettingChange>> steps = new LinkedHashMap<>();
    private final List<ResourceChange> changes = new ArrayList<>();
    private final List<DeclaredResource> removed = new ArrayList<>();
    private final List<DeclaredResource> kept = new ArrayList<>();
    private final List<String> unsetVariables = new ArrayList<>();
    /** The resources that are still to be written. */
    private final Set<String> pending = new HashSet<>();

    /** The policies that the folder describes or prunes. Their present buckets are no obstacle to its other policies. */
    private final Set<String> describedPolicies = new HashSet<>();

    private record Step(ResourceFile file, Map<String, String> secrets) {}

    /** Checks every file, and refuses with all their problems. */
    ConfigPlan(AdminClient client, ResourceFolder folder, boolean prune, PrintWriter err)
            throws UnreachableException, RefusedException {
        this.client = client;
        this.prune = prune;
        this.policies = new PolicyChanges(client, err);
        List<ResourceFile> files = read(folder);
        List<DeclaredResource> current = client.call(ResourceCalls.list()).resources();
        files.forEach(file -> pending.add(file.id()));
        for (DeclaredResource resource : current) {
            String id = resource.kind() + "/" + resource.name();
            // The default account always exists.
            if (!pending.remove(id) && !(id.equals("account/default") && resource.settings().isEmpty())) {
                (prune && resource.removal() == null ? removed : kept).add(resource);
            }
        }
        Stream.concat(files.stream().map(ResourceFile::id),
                removed.stream().map(resource -> resource.kind() + "/" + resource.name()))
                .filter(id -> id.startsWith(ResourceType.POLICY + "/")).forEach(describedPolicies::add);
        List<String> problems = new ArrayList<>(PolicyChanges.findOverlaps(files));
        for (ResourceFile file : files) {
            try {
                check(new Step(file, file.resolveSecrets(folder.root(), System.getenv())));
            } catch (RefusedException e) {
                problems.add((e.status() == 0 ? "" : file.path() + ": ") + e.getMessage());
            }
        }
        problems.addAll(webhooksInUse(current));
        if (!problems.isEmpty()) {
            throw new RefusedException("nothing was changed, because the folder has "
                    + Plural.count(problems.size(), "error") + ":\n" + String.join("\n", problems));
        }
        policies.findHandOvers(changedPolicyTexts());
    }

    private Map<String, SettingChange> changedPolicyTexts() {
        Map<String, SettingChange> texts = new TreeMap<>();
        changes.stream().filter(change -> change.kind().equals("policy"))
                .forEach(change -> texts.put(change.name(), change.settings().getFirst()));
        removed.stream().filter(resource -> resource.kind().equals("policy")).forEach(resource -> texts.put(
                resource.name(),
                new SettingChange(ResourceType.POLICY_TEXT, resource.settings().get(ResourceType.POLICY_TEXT), null)));
        return texts;
    }

    private static List<ResourceFile> read(ResourceFolder folder) throws RefusedException {
        try {
            return folder.read();
        } catch (IOException e) {
            throw new RefusedException(folder.root() + " cannot be read: " + FileErrors.describe(e));
        }
    }

    private void check(Step step) throws UnreachableException, RefusedException {
        ResourceChange change = client.call(ResourceCalls.check(request(step)));
        if (change.problem() != null) {
            throw new RefusedException(step.file.formatProblem(change.problem()));
        }
        step.file.secrets().forEach((key, reference) -> {
            if (!step.secrets.containsKey(key)) {
                unsetVariables.add(reference.name());
            }
        });
        if (change.changes() || !change.undeclared().isEmpty()) {
            changes.add(change);
        }
        if (change.changes()) {
            steps.put(step, change.settings());
            pending.add(step.file.id());
        }
    }

    /** Pruned webhooks that a bucket would still notify. */
    private List<String> webhooksInUse(List<DeclaredResource> current) {
        Map<String, String> rules = new TreeMap<>();
        current.stream().filter(resource -> resource.settings().containsKey("notification"))
                .forEach(bucket -> rules.put(bucket.name(), bucket.settings().getOrDefault("notification", "")));
        changes.forEach(bucket -> bucket.settings().stream().filter(setting -> setting.key().equals("notification"))
                .forEach(setting -> rules.put(bucket.name(), String.valueOf(setting.after()))));
        return removed.stream().filter(resource -> resource.kind().equals("webhook")).flatMap(webhook -> rules
                .entrySet().stream()
                .filter(bucket -> NamespaceName.of(webhook.name()).contains(bucket.getKey()) && bucket.getValue()
                        .matches("(?s).*>arn:[^<]*:" + NamespaceName.local(webhook.name()) + "(:webhook)?<.*"))
                .map(bucket -> "bucket " + bucket.getKey() + " notifies webhook " + webhook.name()
                        + ", which the folder lacks; describe the webhook, or remove the notification"))
                .toList();
    }

    private Map<String, Object> request(Step step) {
        ResourceFile file = step.file;
        // Only access logs refer to other buckets, of which there may be thousands.
        List<String> related = Stream.concat(pending.stream(), describedPolicies.stream()).distinct()
                .filter(id -> !id.startsWith("bucket/") || file.settings()
                        .getOrDefault("logging", "").contains(NamespaceName.local(id.substring("bucket/".length()))))
                .toList();
        return Map.of("kind", file.type().toString(), "name", file.name(), "settings", file.settings(), "secrets",
                step.secrets,
                "keptSecrets", file.secrets().keySet().stream().filter(key -> !step.secrets.containsKey(key)).toList(),
                "prune", prune, "pending", related);
    }

    /** Returns the differences. It plans each changed policy, which scans that policy's buckets. */
    Differences differences() throws UnreachableException, RefusedException, InterruptedException {
        Map<String, String> effects = new TreeMap<>();
        for (Map.Entry<String, SettingChange> text : changedPolicyTexts().entrySet()) {
            effects.put(text.getKey(), policies.preview(text.getKey(), text.getValue()));
        }
        return new Differences(changes, removed, kept, effects, unsetVariables);
    }

    /** Applies the changes in order, and stops at the first failure. */
    void apply(Confirmation confirmation, PrintWriter log)
            throws UnreachableException, RefusedException, InterruptedException {
        Set<String> done = new HashSet<>();
        String subject = "";
        try {
            for (Step step : steps.keySet().stream().sorted(Comparator.comparing(this::inheritsHolds)).toList()) {
                if (done.contains(step.file.id())) {
                    continue;
                }
                subject = step.file.path().toString();
                requireUnchangedSincePreview(step);
                if (step.file.type() == ResourceType.POLICY) {
                    for (String name : policies.apply(step.file.name(),
                            step.file.settings().get(ResourceType.POLICY_TEXT), confirmation, log)) {
                        boolean pruned = removed.stream()
                                .anyMatch(resource -> resource.kind().equals("policy") && resource.name().equals(name));
                        done.add(ResourceType.POLICY + "/" + name);
                        log.append((pruned ? "removed" : "applied") + " policy " + name + "\n").flush();
                    }
                } else {
                    List<String> notes = client.call(ResourceCalls.apply(request(step))).notes();
                    done.add(step.file.id());
                    log.append("applied " + step.file.type() + " " + step.file.name() + "\n"
                            + ConfigText.formatNotes(notes)).flush();
                }
                pending.remove(step.file.id());
            }
            for (DeclaredResource resource : removed.reversed()) {
                String id = resource.kind() + "/" + resource.name();
                if (!done.contains(id)) {
                    subject = resource.kind() + " " + resource.name();
                    remove(resource, confirmation, log);
                    done.add(id);
                    log.append("removed " + subject + "\n").flush();
                }
            }
        } catch (RefusedException e) {
            throw new RefusedException(
                    "%s: %s%n%d of %d changes are applied; correct the cause, and apply the folder again"
                            .formatted(subject, e.getMessage(), done.size(), steps.size() + removed.size()));
        }
    }

    /** Capacity policies and lifecycle rules that delete come last, after the policies whose holds limit them. */
    private boolean inheritsHolds(Step step) {
        if (step.file.type() == ResourceType.POLICY) {
            return PolicyChanges.scopeOf(step.file.settings().get(ResourceType.POLICY_TEXT))
                    .filter(Scope::capacityOverlay).isPresent();
        }
        return steps.getOrDefault(step, List.of()).stream().anyMatch(
                change -> change.key().equals("lifecycle") && String.valueOf(change.after()).contains("Expiration>"));
    }

    private void requireUnchangedSincePreview(Step step) throws UnreachableException, RefusedException {
        ResourceChange now = client.call(ResourceCalls.check(request(step)));
        if (now.problem() != null) {
            throw new RefusedException(now.problem().message());
        }
        if (!now.settings().equals(steps.get(step))) {
            throw new RefusedException(
                    "somebody has changed this " + step.file.type() + " since the differences were shown");
        }
    }

    private void remove(DeclaredResource resource, Confirmation confirmation, PrintWriter log)
            throws UnreachableException, RefusedException, InterruptedException {
        switch (resource.kind()) {
            case "policy" -> policies.apply(resource.name(), null, confirmation, log);
            case "webhook" ->
                client.in(NamespaceName.of(resource.name())).execute(WebhookCalls.remove(resource.name()));
            case "price" ->
                client.in(NamespaceName.of(resource.name())).execute(TargetCalls.deletePrice(resource.name()));
            case "alert" -> client.execute(AlertCalls.remove(resource.name()));
            default -> throw new RefusedException("use the command line of the appliance's own release");
        }
    }
}
