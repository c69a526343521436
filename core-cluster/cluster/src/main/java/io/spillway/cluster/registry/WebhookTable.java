package io.spillway.cluster.registry;

import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.state.StateTable;
import io.spillway.cluster.directory.command.Cbor;

/** Webhooks for the second site, which delivers events only while it is the primary. */
public record WebhookTable(SealedWebhooks webhooks) implements StateTable {
    @Override
    public StateKind kind() {
        return StateKind.WEBHOOKS;
    }

    @Override
    public Map<String, String> read(NamespaceName namespace) {
        return webhooks.list().stream().filter(webhook -> namespace.contains(webhook.name()))
                .collect(Collectors.toMap(SealedWebhooks.Webhook::name,
                        webhook -> Cbor.encodeBase64(new Sent(webhook.account(), webhook.url().toString(),
                                webhook.inside(),
                                webhook.token().map(Secret::reveal)))));
    }

    @Override
    public void write(NamespaceName namespace, String id, Optional<String> value) {
        value.map(text -> Cbor.decodeBase64(text, Sent.class))
                .ifPresentOrElse(sent -> webhooks.put(new SealedWebhooks.Webhook(id, sent.account, URI.create(sent.url),
                        sent.inside, sent.token.map(Secret::new))), () -> webhooks.remove(id));
    }

    record Sent(Optional<AccountName> account, String url, boolean inside, Optional<String> token) {}
}
