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
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.NamespaceLog;
import io.spillway.cluster.api.event.MissedEvent;
import io.spillway.cluster.api.format.FormatLevels;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.registry.KeptTexts;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.PolicyRecords.PolicyRecord;
import io.spillway.cluster.api.registry.PolicyRunRecord;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.SealedTarget;
import io.spillway.cluster.directory.SealedWebhook;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.namespace.NamespaceFile.SealedKey;

/** The part of the directory that this node answers from its own copy of {@code directory.db}. */
public abstract sealed class RootQueries implements Directory permits BucketQueries {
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

    /** Damaged rows of the namespace, as far as somebody has met them since the start. */
    public List<ContainerFiles.Damage> namespaceDamages() {
        return router.namespace().damages();
    }

    @Override
    public List<ContainerEntry> containersOf(AccountName account) {
        return router.namespace().listed(account);
    }

    /** What operators and jobs keep for all nodes. */
    public KeptTexts texts() {
        return new DirectoryTexts(router);
    }

    /** Replaced whenever IAM documents change. */
    public Object identityStamp() {
        return router.namespace().identityStamp();
    }

    /** Replaced whenever a bucket comes or goes, or a setting changes that a second site would receive. */
    public Object settingsStamp() {
        return router.namespace().settingsStamp();
    }

    public Object functionStamp() {
        return router.namespace().functionStamp();
    }

    public Object bucketStamp() {
        return router.namespace().bucketStamp();
    }

    public List<String> settingNames(String prefix) {
        return router.namespace().settingNames(prefix);
    }

    @Override
    public FormatLevels levels() {
        return router::level;
    }

    /** What each bucket holds, by account and name, as it was counted last. */
    public List<BucketUsage> usages() {
        return router.namespace().usages();
    }

    public NamespaceLog namespaceLog() {
        return new NamespaceLog() {
            @Override
            public long position() {
                return router.namespace().lastChange();
            }

            @Override
            public Feed<Entry> read(long position, int limit) {
                return router.namespace().changes(position, limit);
            }
        };
    }

    /** What an account holds; empty if the account has never held anything, nor had a key. */
    public Optional<AccountUsage> usage(AccountName account) {
        return router.namespace().usage(account);
    }

    @Override
    public boolean hasAccount(AccountName account) {
        return usage(account).isPresent();
    }

    /** All accounts, by name. */
    public List<AccountName> accounts() {
        return router.namespace().accounts();
    }

    /** What an account may have; what is absent is not limited. */
    public Map<Limit, Long> limits(AccountName account) {
        Map<Limit, Long> limits = new EnumMap<>(Limit.class);
        limits.putAll(router.settings().accountLimits());
        limits.putAll(router.namespace().limits(account));
        return limits;
    }

    /** The limits that an account has of its own. */
    public Map<Limit, Long> ownLimits(AccountName account) {
        return router.namespace().limits(account);
    }

    /** All access keys, sealed. */
    public List<SealedKey> accessKeys() {
        return router.namespace().keys();
    }

    /** All targets, their credentials sealed. */
    public List<SealedTarget> targets() {
        return router.namespace().targets();
    }

    @Override
    public boolean hasWebhook(AccountName account, String name) {
        return webhooks().stream().anyMatch(
                webhook -> webhook.name().equals(name) && webhook.account().map(account::equals).orElse(true));
    }

    /** The other site, if there is one, its secret sealed. */
    public Optional<SealedSite> site(NamespaceName namespace) {
        return Optional.ofNullable(sites().get(namespace));
    }

    public Map<NamespaceName, SealedSite> sites() {
        return router.namespace().sites();
    }

    /** The namespaces for which this site is not the primary. */
    public Set<NamespaceName> secondaries() {
        return sites().entrySet().stream().filter(site -> site.getValue().role() != SealedSite.Role.WRITES)
                .map(Map.Entry::getKey).collect(Collectors.toSet());
    }

    /** All webhooks, their addresses and tokens sealed. */
    public List<SealedWebhook> webhooks() {
        return router.namespace().webhooks();
    }

    /** What a webhook has missed, newest first. */
    public List<MissedEvent> missed(String webhook) {
        return router.namespace().missed(webhook);
    }

    /** The policies in force. */
    public List<PolicyRecord> policies() {
        return router.namespace().policies();
    }

    /** When a policy in force runs; empty if it is not in force. */
    public Optional<PolicyRecords.Timing> policyTiming(String policy) {
        return router.namespace().timing(policy);
    }

    /** Whose S3 lifecycles rest, widest first. */
    public List<PolicyRecords.LifecyclePause> lifecyclePauses() {
        return router.namespace().lifecyclePauses();
    }

    /** The runs of a policy that are kept, newest first. */
    public List<PolicyRunRecord> policyRuns(String policy) {
        return router.namespace().runs(policy);
    }

    public List<PolicyRunRecord> openPolicyRuns() {
        return router.namespace().openRuns();
    }

    public Optional<PolicyRecord> policy(String name, long number) {
        return router.namespace().policy(name, number);
    }

    /** Whether the directory holds anything that only the master key opens. */
    public boolean holdsSecrets() {
        return router.namespace().holdsSecrets();
    }
}
