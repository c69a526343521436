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
import io.spillway.cluster.directory.Remembered;
import io.spillway.cluster.directory.SealedWebhook;
import io.spillway.cluster.directory.engine.RegistryDirectory;
import io.spillway.keys.MasterKey;

/** Stores webhooks in the directory with encrypted URLs and tokens, and caches them decrypted. */
public final class SealedWebhooks implements SecretStore {
    private final RegistryDirectory directory;
    private final MasterKey master;
    private final Remembered<Webhook> webhooks;
    /** Serialises changes, so that the cache is updated in log order. */
    private final ReentrantLock changing = new ReentrantLock();

    private SealedWebhooks(RegistryDirectory directory, MasterKey master) {
        this.directory = directory;
        this.master = master;
        this.webhooks = new Remembered<>(directory, () -> directory.webhooks().stream()
                .collect(Collectors.toMap(SealedWebhook::name, stored -> open(stored, master))));
    }

    private static Webhook open(SealedWebhook stored, MasterKey master) {
        return new Webhook(stored.name(), stored.account(),
                URI.create(master.open(stored.url(), addressOf(stored.name())).reveal()), stored.inside(),
                stored.token().map(token -> master.open(token, tokenOf(stored.name()))));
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
     * @param url stored encrypted, since URLs often hold secrets; users see {@link #shownUrl}
     * @param inside whether a private network address is allowed
     * @param token sent with each message; stored encrypted
     */
    public record Webhook(String name, Optional<AccountName> account, URI url, boolean inside,
            Optional<Secret> token) {
        public Webhook {
            if (!name.matches(NamespaceName.PREFIX + "[A-Za-z0-9][A-Za-z0-9_-]{0,62}")) {
                throw new IllegalArgumentException("\"" + name
                        + "\" is not a valid webhook name; write 1 to 63 letters, digits, - and _, a letter or digit first");
            }
            String scheme = String.valueOf(url.getScheme());
            if (!(scheme.equals("https") || scheme.equals("http")) || url.getHost() == null
                    || url.getUserInfo() != null || url.getFragment() != null) {
                throw new IllegalArgumentException(
                        "\"" + url + "\" is not a valid webhook address; write https://HOST/PATH, without a user or #");
            }
        }

        /** Returns only the scheme, host and port, since the rest of the URL may be secret. */
        public String shownUrl() {
            return url.getScheme() + "://" + url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort()) + "/…";
        }

        @Override
        public String toString() {
            return "webhook " + name + " at " + shownUrl();
        }
    }

    public Optional<Webhook> find(String name) {
        return Optional.ofNullable(webhooks.now().get(name));
    }

    /** Lists all webhooks in name order. */
    public List<Webhook> list() {
        return List.copyOf(webhooks.now().values());
    }

    /** Adds a webhook, or changes a known one. */
    public void put(Webhook webhook) {
        changing.lock();
        try {
            seal(webhook);
            webhooks.now().put(webhook.name(), webhook);
        } finally {
            changing.unlock();
        }
    }

    /** Removes a webhook. The caller must ensure that no bucket rule uses it. */
    public void remove(String name) {
        changing.lock();
        try {
            propose(name, "removed", new RemoveWebhook(name));
            webhooks.now().remove(name);
        } finally {
            changing.unlock();
        }
    }

    @Override
    public Set<StateKind> sealedKinds() {
        return Set.of(StateKind.WEBHOOKS);
    }

    @Override
    public void sealAgain() {
        changing.lock();
        try {
            webhooks.now().values().forEach(this::seal);
        } finally {
            changing.unlock();
        }
    }

    private void seal(Webhook webhook) {
        propose(webhook.name(), "stored", new PutWebhook(new SealedWebhook(webhook.name(), webhook.account(),
                master.seal(new Secret(webhook.url().toString()), addressOf(webhook.name())), webhook.inside(),
                webhook.token().map(token -> master.seal(token, tokenOf(webhook.name()))))));
    }

    /** Records an event that will never be delivered to the webhook. */
    public void miss(String name, MissedEvent event) {
        propose(name, "told", new NoteMissed(name, event));
    }

    /** Returns a webhook's undelivered events, newest first. */
    public List<MissedEvent> missed(String name) {
        return directory.missed(name);
    }

    private void propose(String name, String done, NamespaceCommand command) {
        Outcome.Applied _ = directory.propose(command).appliedTo("webhook " + name, done);
    }

    private static String addressOf(String name) {
        return "address of webhook " + name;
    }

    private static String tokenOf(String name) {
        return "token of webhook " + name;
    }
}
