package io.spillway.admin;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.state.StateKind;

/** The kinds of resources, each after those that it refers to. */
public enum ResourceType {
    NAMESPACE("namespaces", "spillway namespace delete", StateKind.NAMESPACES), //
    ACCOUNT("accounts", "spillway account delete", StateKind.ACCOUNTS, StateKind.QUOTAS), //
    TARGET("targets", "spillway target remove", StateKind.TARGETS, StateKind.TARGET_CREDENTIALS), //
    PRICE("prices", "", StateKind.PRICES), //
    WEBHOOK("webhooks", "", StateKind.WEBHOOKS), //
    ALERT("alerts", "", StateKind.ALERT_CHANNELS), //
    BUCKET("buckets", "an S3 client", StateKind.BUCKETS, StateKind.BUCKET_SETTINGS), //
    REPLICATION("replication", "spillway site remove"), //
    POLICY("policies", "", StateKind.POLICIES);

    /** The only setting of a policy. */
    public static final String POLICY_TEXT = "text";

    private final String folder;
    private final String removal;
    @SuppressWarnings("ImmutableEnumChecker") // from List.of
    private final List<StateKind> state;

    ResourceType(String folder, String removal, StateKind... state) {
        this.folder = folder;
        this.removal = removal;
        this.state = List.of(state);
    }

    public static Optional<ResourceType> named(String kind) {
        return Stream.of(values()).filter(type -> type.toString().equals(kind)).findFirst();
    }

    /** The catalogue's settings that no kind covers. A new one is reported here until it has a kind. */
    public static List<String> omitted() {
        return StateKind
                .where(kind -> kind.site().isSetting()
                        && Stream.of(values()).noneMatch(type -> type.state.contains(kind)))
                .stream().map(StateKind::title).toList();
    }

    public String folder() {
        return folder;
    }

    /** Whether it belongs to a namespace, and not to the whole appliance. */
    public boolean isNamespaced() {
        return this != NAMESPACE && this != ALERT;
    }

    /** How a person removes it. Pruning leaves it, because data or keys would go with it. */
    public Optional<String> removal() {
        return Optional.of(removal).filter(how -> !how.isEmpty());
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
