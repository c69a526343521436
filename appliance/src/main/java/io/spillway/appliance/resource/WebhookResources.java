package io.spillway.appliance.resource;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.admin.ResourceType;
import io.spillway.appliance.resource.ResourceKind.Checked;
import io.spillway.appliance.resource.ResourceKind.Use;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.registry.SealedWebhooks;
import io.spillway.cluster.registry.SealedWebhooks.Webhook;
import io.spillway.notifications.Webhooks;
import jakarta.inject.Singleton;

/** Webhooks. The path of a URL may be its password. */
@Singleton
record WebhookResources(Webhooks webhooks, SealedWebhooks records) implements ResourceKind {
    private static final Map<String, Use> ALLOWED_SETTINGS = ResourceKind
            .buildKeyTable(Map.of(Use.FIXED, "account", Use.OPTIONAL, "inside", Use.SECRET, "url token"));

    @Override
    public ResourceType type() {
        return ResourceType.WEBHOOK;
    }

    @Override
    public Map<String, Use> keys() {
        return ALLOWED_SETTINGS;
    }

    @Override
    public List<String> names() {
        return records.list().stream().map(Webhook::name).toList();
    }

    @Override
    public Optional<Map<String, String>> read(String name) {
        return records.find(name).map(WebhookResources::settings);
    }

    @Override
    public Checked check(String name, Map<String, String> wanted, PendingResources pending) throws Exception {
        String account = wanted.getOrDefault("account", AccountName.DEFAULT.value());
        var webhook = new Webhook(name,
                account.equals("*")
                        ? Optional.empty()
                        : Optional.of(pending.requireAccount(NamespaceName.of(name), account)),
                URI.create(SettingValues.requireValue(wanted, "url")), SettingValues.parseBoolean(wanted, "inside"),
                Optional.ofNullable(wanted.get("token")).map(Secret::new));
        Webhooks.validate(webhook);
        return new Checked(settings(webhook), List.of(), () -> {
            var _ = webhooks.put(webhook);
            return List.of();
        });
    }

    private static Map<String, String> settings(Webhook webhook) {
        return SettingValues.of("account",
                webhook.account().map(account -> NamespaceName.local(account.value())).orElse("*"), "url",
                webhook.url().toString(),
                "inside", webhook.inside() ? "true" : "", "token", webhook.token().map(Secret::reveal).orElse(""));
    }
}
