package io.spillway.cluster.registry;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.event.MissedEvent;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.state.SecretStore;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.NamespaceCommand.NoteMissed;
import io.spillway.cluster.directory.NamespaceCommand.PutWebhook;
import io.spillway.cluster.directory.NamespaceCommand.RemoveWebhook;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.RegistryCache;
import io.spillway.cluster.directory.SealedWebhook;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.keys.MasterKey;

/** Stores webhooks in the directory with encrypted URLs and tokens, and caches them decrypted. */
public final class SealedWebhooks implements SecretStore {
    private final RegistryDirectory directory;
    private final MasterKey master;
    private final RegistryCache<Webhook> webhooks;
    /** Serialises changes, so that the cache is updated in log order. */
    private final ReentrantLock writeLock = new ReentrantLock();

    private SealedWebhooks(RegistryDirectory directory, MasterKey master) {
        this.directory = directory;
        this.master = master;
        this.webhooks = new RegistryCache<>(directory, () -> directory.webhooks().stream()
                .collect(Collectors.toMap(SealedWebhook::name, stored -> open(stored, master))));
    }

    private static Webhook open(SealedWebhook stored, MasterKey master) {
        return new Webhook(stored.name(), stored.account(),
                URI.create(master.open(stored.url(), urlAssociatedData(stored.name())).reveal()), stored.inside(),
                stored.token().map(token -> master.open(token, tokenAssociatedData(stored.name()))));
    }

    /** Opens the webhooks that the directory holds. */
    public static SealedWebhooks open(RegistryDirectory directory, MasterKey master) {
        return new SealedWebhooks(directory, master);
    }

    /**
     * An HTTP endpoint for event notifications.
     *
     * @param name its name in bucket rules: 1 to 63 letters, digits, - and _
     * @param account the only account that may use it; empty for all
     * @param url stored encrypted, since URLs often hold secrets; users see {@link #redactedUrl}
     * @param inside whether a private network address is allowed
     * @param token sent with each message; stored encrypted
     */
    public record Webhook(String name, Optional<AccountName> account, URI url, boolean inside,
            Optional<Secret> token) {
        public Webhook {
            if (!name.matches(NamespaceName.PREFIX + "[A-Za-z0-9][A-Za-z0-9_-]{0,62}")) {
                throw new IllegalArgumentException("\"" + name
                        + "\" is not a valid webhook name; write 1 to 63 letters, digits, - and _, a letter or"
                        + " digit first");
            }
            String scheme = String.valueOf(url.getScheme());
            if (!(scheme.equals("https") || scheme.equals("http")) || url.getHost() == null
                    || url.getUserInfo() != null || url.getFragment() != null) {
                throw new IllegalArgumentException(
                        "\"" + url + "\" is not a valid webhook address; write https://HOST/PATH, without a user or #");
            }
        }

        /** Returns only the scheme, host and port, since the rest of the URL may be secret. */
        public String redactedUrl() {
            return url.getScheme() + "://" + url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort()) + "/…";
        }

        @Override
        public String toString() {
            return "webhook " + name + " at " + redactedUrl();
        }
    }

    public Optional<Webhook> find(String name) {
        return Optional.ofNullable(webhooks.entries().get(name));
    }

    /** Lists all webhooks in name order. */
    public List<Webhook> list() {
        return List.copyOf(webhooks.entries().values());
    }

    /** Adds a webhook, or changes a known one. */
    public void put(Webhook webhook) {
        writeLock.lock();
        try {
            sealAndStore(webhook);
            webhooks.entries().put(webhook.name(), webhook);
        } finally {
            writeLock.unlock();
        }
    }

    /** Removes a webhook. The caller must ensure that no bucket rule uses it. */
    public void remove(String name) {
        writeLock.lock();
        try {
            propose(name, "removed", new RemoveWebhook(name));
            webhooks.entries().remove(name);
        } finally {
            writeLock.unlock();
        }
    }

    @Override
    public Set<StateKind> sealedKinds() {
        return Set.of(StateKind.WEBHOOKS);
    }

    @Override
    public void reseal() {
        writeLock.lock();
        try {
            webhooks.entries().values().forEach(this::sealAndStore);
        } finally {
            writeLock.unlock();
        }
    }

    private void sealAndStore(Webhook webhook) {
        propose(webhook.name(), "stored", new PutWebhook(new SealedWebhook(webhook.name(), webhook.account(),
                master.seal(new Secret(webhook.url().toString()), urlAssociatedData(webhook.name())), webhook.inside(),
                webhook.token().map(token -> master.seal(token, tokenAssociatedData(webhook.name()))))));
    }

    /** Records an event that will never be delivered to the webhook. */
    public void recordMissedEvent(String name, MissedEvent event) {
        propose(name, "told", new NoteMissed(name, event));
    }

    /** Returns a webhook's undelivered events, newest first. */
    public List<MissedEvent> missedEvents(String name) {
        return directory.missedEvents(name);
    }

    private void propose(String name, String done, NamespaceCommand command) {
        Outcome.Applied _ = directory.propose(command).appliedTo("webhook " + name, done);
    }

    private static String urlAssociatedData(String name) {
        return "address of webhook " + name;
    }

    private static String tokenAssociatedData(String name) {
        return "token of webhook " + name;
    }
}
