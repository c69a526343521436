package io.spillway.cluster.directory.engine;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.account.AccountUsage;
import io.spillway.cluster.api.account.BucketUsage;
import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.event.MissedEvent;
import io.spillway.cluster.api.format.FormatLevels;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.SealedTarget;
import io.spillway.cluster.directory.SealedWebhook;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.engine.adapter.DirectoryStateStore;
import io.spillway.cluster.directory.engine.port.ChunkDirectory;
import io.spillway.cluster.directory.engine.port.HealthDirectory;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.cluster.directory.engine.port.UsageDirectory;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;
import io.spillway.cluster.directory.namespace.NamespaceFile.SealedKey;
import io.spillway.cluster.directory.namespace.PolicyRows;

/** The directory queries that this node serves from its own {@code directory.db}. */
public abstract sealed class RootQueries
        implements
            Directory,
            ChunkDirectory,
            HealthDirectory,
            SiteDirectory,
            UsageDirectory
        permits BucketQueries {
    final DirectoryRouter router;

    RootQueries(DirectoryRouter router) {
        this.router = router;
    }

    @Override
    public Optional<ContainerEntry> findContainer(ContainerName name) {
        return router.find(name);
    }

    @Override
    public Optional<ContainerEntry> findContainer(ContainerRef ref) {
        return router.namespace().byRef(ref);
    }

    @Override
    public List<ContainerFiles.Damage> namespaceDamages() {
        return router.namespace().damages();
    }

    @Override
    public List<ContainerEntry> containersOf(AccountName account) {
        return router.namespace().containersOf(account);
    }

    @Override
    public StateStore stateStore() {
        return new DirectoryStateStore(router);
    }

    @Override
    public Object identityStamp() {
        return router.namespace().identityStamp();
    }

    @Override
    public Object settingsStamp() {
        return router.namespace().settingsStamp();
    }

    @Override
    public Object functionStamp() {
        return router.namespace().functionStamp();
    }

    @Override
    public Object bucketStamp() {
        return router.namespace().bucketStamp();
    }

    @Override
    public List<String> settingNames(String prefix) {
        return router.namespace().settingNames(prefix);
    }

    @Override
    public FormatLevels levels() {
        return router::level;
    }

    @Override
    public List<BucketUsage> usages() {
        return router.namespace().usages();
    }

    @Override
    public Optional<AccountUsage> usage(AccountName account) {
        return router.namespace().usage(account);
    }

    @Override
    public boolean hasAccount(AccountName account) {
        return usage(account).isPresent();
    }

    @Override
    public List<AccountName> accounts() {
        return router.namespace().accounts();
    }

    @Override
    public Map<Limit, Long> limits(AccountName account) {
        Map<Limit, Long> limits = new EnumMap<>(Limit.class);
        limits.putAll(router.settings().accountLimits());
        limits.putAll(router.namespace().limits(account));
        return limits;
    }

    @Override
    public Map<Limit, Long> ownLimits(AccountName account) {
        return router.namespace().limits(account);
    }

    public List<SealedKey> accessKeys() {
        return router.namespace().keys();
    }

    public List<SealedTarget> targets() {
        return router.namespace().targets();
    }

    @Override
    public boolean hasWebhook(AccountName account, String name) {
        return webhooks().stream().anyMatch(
                webhook -> webhook.name().equals(name) && webhook.account().map(account::equals).orElse(true));
    }

    @Override
    public Optional<SealedSite> site(NamespaceName namespace) {
        return Optional.ofNullable(sites().get(namespace));
    }

    @Override
    public Map<NamespaceName, SealedSite> sites() {
        return router.namespace().sites();
    }

    @Override
    public Set<NamespaceName> secondaries() {
        return sites().entrySet().stream().filter(site -> site.getValue().role() != SealedSite.Role.WRITES)
                .map(Map.Entry::getKey).collect(Collectors.toSet());
    }

    @Override
    public List<SealedWebhook> webhooks() {
        return router.namespace().webhooks();
    }

    @Override
    public List<MissedEvent> missedEvents(String webhook) {
        return router.namespace().missedEvents(webhook);
    }

    /** Whether the directory holds anything that only the master key opens. */
    public boolean holdsSecrets() {
        return router.namespace().holdsSecrets();
    }

    @Override
    public PolicyRows policies() {
        return new PolicyRows(router.namespace());
    }

    @Override
    public long registryPosition() {
        return router.namespace().lastChange();
    }
}
