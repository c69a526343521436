package io.spillway.cluster.directory;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.event.MissedEvent;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.Namespace;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.registry.FunctionRows;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.PolicyRunRecord;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;

/** A mutation of the namespace's tables (meta0, meta1, accounts, registry), which stand in {@code directory.db}. */
public sealed interface NamespaceCommand extends Command {
    /**
     * Reserves the name of a new container. Returns {@link Outcome.Created}.
     *
     * @param most the default container limit of an account
     * @param locking whether Object Lock is enabled from the start
     */
    record ReserveName(AccountName account, ContainerName name, Optional<StoragePolicyName> storagePolicy,
            long most, boolean locking) implements NamespaceCommand {}

    /** Activates a container whose file now exists, or a closing container that was not empty. */
    record Activate(ContainerRef container) implements NamespaceCommand {}

    record BeginClosing(ContainerRef container) implements NamespaceCommand {}

    /** The file is closed: the name becomes free and the container drains. */
    record FreeName(ContainerRef container) implements NamespaceCommand {}

    /** A drained container leaves the tables. */
    record Forget(ContainerRef container) implements NamespaceCommand {}

    /**
     * Records a key and its account.
     *
     * @param expires when the key stops working for good; empty for never
     * @param successorOf a key that stops working at {@code predecessorEnd}, in the same transaction
     */
    record AddAccessKey(String id, AccountName account, SealedSecret secret, KeyRights rights,
            Optional<Instant> expires,
            Optional<String> successorOf, Optional<Instant> predecessorEnd) implements NamespaceCommand {}

    /** Disables a key before it expires. An empty end enables it again. */
    record EndAccessKey(String id, Optional<Instant> end) implements NamespaceCommand {}

    /** Replaces the secrets of keys, by ID, with re-encrypted ones. A key deleted in the meantime is skipped. */
    record SealAccessKeys(Map<String, SealedSecret> secrets) implements NamespaceCommand {
        public SealAccessKeys {
            secrets = Map.copyOf(secrets);
        }
    }

    record RemoveAccessKey(String id) implements NamespaceCommand {}

    /**
     * Changes IAM documents of an account, and gives it a new revision. Refused unless it has the expected one.
     *
     * @param documents sealed, by ID; an empty one is removed
     */
    record ChangeIdentities(AccountName account, String expected, String revision,
            Map<String, String> documents) implements NamespaceCommand {
        public ChangeIdentities {
            documents = Map.copyOf(documents);
        }
    }

    /**
    * Changes rows of an account's functions.
    *
    * @param rows by ID; an empty one is removed
    * @param createsAccount at a standby, which may not know the account yet
    * @param expected from format level 27; if one of the rows has another value (empty for none), the refusal is
    *     {@link Refusal.ConditionFailed}
    */
    record ChangeFunctions(AccountName account, Map<String, String> rows, boolean createsAccount,
            Optional<String> expected) implements NamespaceCommand {
        /** The function rows in the table {@code setting} have this name prefix. */
        public static final String PREFIX = "deployment/";

        public ChangeFunctions {
            rows = Map.copyOf(rows);
        }

        @Override
        public Optional<FormatFeature> requiredFeature() {
            return expected.isPresent() ? Optional.of(FormatFeature.CONDITIONAL_SETTINGS) : Optional.empty();
        }

        /** A module has no effect until a record names it. */
        public boolean changesRecords() {
            return rows.keySet().stream().anyMatch(id -> !id.startsWith(FunctionRows.MODULE));
        }
    }

    /** Removes an account that has no buckets, with its keys and limits. */
    record RemoveAccount(AccountName account) implements NamespaceCommand {}

    /** Gives an account a limit of its own, or with an empty {@code most} the one of the configuration. */
    record LimitAccount(AccountName account, Limit limit, Optional<Long> most) implements NamespaceCommand {}

    /**
     * Keeps what containers hold.
     *
     * @param seen the index that the counter's directory.db had applied before it read the
     *     containers. The command is refused if one of them was counted after that. Without it, the last count holds
     */
    record CountUsage(List<Count> counts, Optional<Long> seen) implements NamespaceCommand {
        public CountUsage(List<Count> counts) {
            this(counts, Optional.empty());
        }

        public CountUsage {
            counts = List.copyOf(counts);
        }
    }

    /** @param uploads empty only in a replayed entry of format 23 */
    record Count(ContainerRef container, AccountName account, Usage usage, Optional<OpenUploads> uploads) {
        public Count(ContainerRef container, AccountName account, Usage usage) {
            this(container, account, usage, Optional.empty());
        }
    }

    /**
     * Adds a target, or gives a known one other settings, credentials or a higher owner's epoch. Refused if the name
     * stands for another kind or fingerprint, or if the known epoch is higher.
     */
    record PutTarget(SealedTarget target) implements NamespaceCommand {}

    /** Removes a target that nothing references. */
    record RemoveTarget(String name) implements NamespaceCommand {}

    /** Adds a webhook, or changes a known one. */
    record PutWebhook(SealedWebhook webhook) implements NamespaceCommand {}

    /** Removes a webhook and its missed events. */
    record RemoveWebhook(String name) implements NamespaceCommand {}

    /** Stores the peer site and the roles of both sites. Refused if the stored epoch is higher. */
    record PutSite(SealedSite site) implements NamespaceCommand {}

    /** Removes the pairing with the peer site. */
    record RemoveSite() implements NamespaceCommand {}

    /** Creates, removes or pairs a namespace other than the default one. */
    sealed interface OfNamespace extends NamespaceCommand {}

    /** Creates a namespace, or replaces its settings. */
    record PutNamespace(Namespace namespace) implements OfNamespace {}

    /** Refused unless the namespace is empty and unpaired. */
    record RemoveNamespace(NamespaceName namespace) implements OfNamespace {}

    /** {@link PutSite} for a namespace, or {@link RemoveSite} if the site is empty. */
    record PairNamespace(NamespaceName namespace, Optional<SealedSite> site) implements OfNamespace {}

    /** The command that stores or removes the pairing of any namespace. */
    static NamespaceCommand forSitePairing(NamespaceName namespace, Optional<SealedSite> site) {
        return namespace.isDefault()
                ? site.<NamespaceCommand>map(PutSite::new).orElseGet(RemoveSite::new)
                : new PairNamespace(namespace, site);
    }

    /** Lists a container that another site has, under its reference. Returns {@link Outcome.Created}. */
    record AdoptContainer(ContainerEntry container) implements NamespaceCommand {}

    /** Gives a draining container its name back; it is then created like a new one. Returns {@link Outcome.Created}. */
    record ReclaimName(ContainerRef container, boolean following) implements NamespaceCommand {}

    /** Records an event that a webhook missed, and deletes the oldest such records. */
    record NoteMissed(String webhook, MissedEvent event) implements NamespaceCommand {}

    /**
     * Registers a text as the policy's next version, unless it is the text of its newest one. Returns
     * {@link Outcome.Registered} with the version that has the text.
     */
    record RegisterPolicy(String policy, String text) implements NamespaceCommand {}

    /** Ends a policy; its versions and runs stay. */
    record RemovePolicy(String policy) implements NamespaceCommand {}

    /** Pauses or resumes a policy, and sets the start time of its schedule. */
    record TimePolicy(String policy, PolicyRecords.Timing timing) implements NamespaceCommand {}

    /** Pauses S3 lifecycle rules, unless they are already paused. */
    record PauseLifecycles(PolicyRecords.LifecyclePause pause) implements NamespaceCommand {}

    /** Ends a pause of the same buckets. */
    record ResumeLifecycles(PolicyRecords.LifecyclePause pause) implements NamespaceCommand {}

    /** Saves the state of a policy run, and deletes the policy's oldest runs. */
    record RecordRun(PolicyRunRecord run) implements NamespaceCommand {}

    /** Stores a cluster-wide setting or a job's checkpoint. An empty value deletes it. */
    record KeepSetting(String name, Optional<String> value) implements NamespaceCommand {}

    /** Allocates the next term, which orders the owners of transitions. Returns {@link Outcome.Drawn}. */
    record DrawTerm() implements NamespaceCommand {}

    /**
     * Raises the format level irreversibly. It is proposed only after every member has reported support for the level.
     */
    record RaiseLevel(int level) implements NamespaceCommand {}

    /** Replaces a setting of the group map if it has the expected value. An empty text stands for an absent setting. */
    record SwapSetting(String name, String expected, String value) implements NamespaceCommand {}
}
