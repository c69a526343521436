package io.spillway.appliance.resource;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.admin.ResourceType;
import io.spillway.admin.ResourcesAnswer.ResourceChange;
import io.spillway.admin.ResourcesAnswer.SettingChange;
import io.spillway.appliance.resource.ResourceKind.Use;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.provider.InvalidTargetException;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.policy.language.Suggestion;
import io.spillway.tiering.TierException;
import org.jspecify.annotations.Nullable;

/** Merges one description into a resource's current settings, by the same rules for every kind. */
record Reconciliation(ResourceKind kind, String name, ResourceDescription description, PendingResources pending) {
    private static final String NONE = "none";
    private static final String SECRET_MASK = "(secret)";
    /** A stored secret is never sent to a new address. */
    private static final List<String> ADDRESS_SETTINGS = List.of("url", "server", "endpoint", "proxy");
    /** The services' messages name the options of their commands. */
    private static final Pattern OPTION_PATTERN = Pattern.compile("(?<![\\w-])--([a-z][a-z-]*)");

    private record Proposal(ResourceChange change, ResourceKind.Write write) {}

    static boolean isSecret(ResourceKind kind, String key) {
        return kind.usageOfKey(key).equals(Optional.of(Use.SECRET));
    }

    ResourceChange check() throws Exception {
        return refusalsAsProblems(this::propose).change;
    }

    ResourceChange apply() throws Exception {
        Proposal proposal = refusalsAsProblems(this::propose);
        ResourceChange change = proposal.change;
        List<String> notes = change.changes() ? refusalsAsProblems(proposal.write::run) : List.of();
        // A failure would swallow the notes, which may hold the recovery key.
        if (!change.created() && notes.isEmpty()) {
            List<SettingChange> left = check().settings();
            if (!left.isEmpty()) {
                throw new InvalidSetting(left.getFirst().key(),
                        "it still differs after the change; keep the stored value in the description");
            }
        }
        return new ResourceChange(change.kind(), name, change.created(), change.settings(), change.undeclared(), notes,
                null);
    }

    private Proposal propose() throws Exception {
        NamespaceName namespace = NamespaceName.of(name);
        if (!pending.directory().namespaces().exists(namespace)
                && !pending.names(ResourceType.NAMESPACE).contains(namespace.value())) {
            throw new InvalidSetting("",
                    "there is no namespace " + namespace + "; describe it in namespaces/" + namespace + ".yaml");
        }
        Optional<Map<String, String>> stored = kind.read(name);
        Map<String, String> before = stored.orElse(Map.of());
        List<String> undeclared = before.keySet().stream()
                .filter(key -> isOptional(key) && !description.settings().containsKey(key)
                        && !description.secrets().containsKey(key) && !description.keptSecrets().contains(key))
                .sorted().toList();
        boolean prunes = Boolean.TRUE.equals(description.prune());
        Map<String, String> wanted = mergeSettings(before);
        if (prunes) {
            undeclared.forEach(wanted::remove);
        }
        // An unchanged resource is not checked, so an outage of its target does not block other changes.
        ResourceKind.Checked checked = stored.equals(Optional.of(wanted))
                ? new ResourceKind.Checked(wanted, List.of(), List::of)
                : kind.check(name, wanted, pending);
        List<SettingChange> changes = diffSettings(before, checked.settings());
        if (stored.isPresent()) {
            requireChangeable(changes);
        }
        var change = new ResourceChange(kind.type().toString(), name, stored.isEmpty(), changes,
                prunes ? List.of() : undeclared, checked.notes(), null);
        if (change.changes() && kind.type().isNamespaced() && pending.directory().secondaries().contains(namespace)) {
            throw new InvalidSetting("",
                    "it differs, and this site is not the primary; use the folder at the primary, or see:"
                            + " spillway status");
        }
        return new Proposal(change, checked.write());
    }

    private boolean isOptional(String key) {
        return kind.usageOfKey(key).filter(use -> use == Use.OPTIONAL || use == Use.SECRET).isPresent();
    }

    private Map<String, String> mergeSettings(Map<String, String> before) throws InvalidSetting {
        Map<String, String> wanted = new TreeMap<>(before);
        for (Map.Entry<String, String> setting : description.settings().entrySet()) {
            if (NONE.equals(setting.getValue()) && isOptional(setting.getKey())) {
                wanted.remove(setting.getKey());
            } else {
                wanted.put(requireKnownKey(setting.getKey(), /* secret= */ false), requireValue(setting));
            }
        }
        for (Map.Entry<String, String> secret : description.secrets().entrySet()) {
            wanted.put(requireKnownKey(secret.getKey(), /* secret= */ true), requireValue(secret));
        }
        for (String key : description.keptSecrets()) {
            if (!before.containsKey(requireKnownKey(key, /* secret= */ true))
                    && !(kind.isNeverStored(key) && !before.isEmpty())) {
                throw new InvalidSetting(key, "its variable is not set, and no value is stored; set the variable");
            }
        }
        boolean moves = ADDRESS_SETTINGS.stream()
                .anyMatch(key -> !normalizedAddress(before, key).equals(normalizedAddress(wanted, key)));
        for (String key : wanted.keySet()) {
            if (moves && isSecret(kind, key) && !description.secrets().containsKey(key)) {
                throw new InvalidSetting(key,
                        "the address changes, so the stored secret is not used; give it again, or write none");
            }
        }
        return wanted;
    }

    private static String normalizedAddress(Map<String, String> settings, String key) {
        return settings.getOrDefault(key, "").replaceFirst("/$", "");
    }

    private static String requireValue(Map.Entry<String, String> setting) throws InvalidSetting {
        if (setting.getValue() == null || setting.getValue().isBlank()) {
            throw new InvalidSetting(setting.getKey(), "it is empty; give it a value, or leave it out");
        }
        return setting.getValue();
    }

    private String requireKnownKey(String key, boolean secret) throws InvalidSetting {
        if (kind.usageOfKey(key).isEmpty()) {
            throw new InvalidSetting(key, "unknown key; " + Suggestion.remedyFor(key, kind.keys().keySet()));
        }
        if (secret != isSecret(kind, key)) {
            throw new InvalidSetting(key,
                    secret
                            ? "only secrets are references; write the value"
                            : "a secret must be a reference; write { env: VARIABLE } or { file: PATH }");
        }
        return key;
    }

    private List<SettingChange> diffSettings(Map<String, String> before, Map<String, String> after) {
        return Stream.concat(before.keySet().stream(), after.keySet().stream()).distinct().sorted()
                .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                .map(key -> new SettingChange(key, maskedValue(before, key), maskedValue(after, key))).toList();
    }

    private @Nullable String maskedValue(Map<String, String> settings, String key) {
        return settings.containsKey(key) && isSecret(kind, key) ? SECRET_MASK : settings.get(key);
    }

    private void requireChangeable(List<SettingChange> changes) throws InvalidSetting {
        for (SettingChange change : changes) {
            if (kind.usageOfKey(change.key()).equals(Optional.of(Use.FIXED))) {
                throw new InvalidSetting(change.key(), "it is " + Objects.requireNonNullElse(change.before(), "not set")
                        + " and cannot change; describe a new " + kind.type() + " under another name");
            }
        }
    }

    private <T> T refusalsAsProblems(Callable<T> work) throws Exception {
        try {
            return work.call();
        } catch (IllegalArgumentException | IllegalStateException | TierException | InvalidTargetException
                | CloudException | IOException e) {
            String message = String.valueOf(e.getMessage());
            for (String secret : description.secrets().values()) {
                message = message.replace(secret, SECRET_MASK);
            }
            throw new InvalidSetting(settingAtFault(e), OPTION_PATTERN.matcher(message).replaceAll("$1"));
        }
    }

    /** Returns the empty name if the refusal concerns the resource as a whole. */
    private String settingAtFault(Exception refusal) {
        Optional<String> option = switch (refusal) {
            case TierException e -> e.option();
            case InvalidTargetException e -> e.option();
            default -> Optional.empty();
        };
        return option.filter(key -> kind.usageOfKey(key).isPresent()).orElse("");
    }
}
