package io.spillway.cluster.directory;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.event.MissedEvent;
import io.spillway.cluster.api.format.FormatLevel;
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
     * Takes a name for a container that is being created. Answers {@link Outcome.Created} with its reference.
     *
     * @param most containers that an account may have that has no limit of its own
     * @param locking whether the container is to lock objects from the beginning
     */
    record ReserveName(AccountName account, ContainerName name, Optional<StoragePolicyName> storagePolicy,
            long most, boolean locking) implements NamespaceCommand {}

    /** The file is there: the container becomes active. Also takes a closing one back that was not empty. */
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

    /** Stops a key before it expires; an empty end takes that back. */
    record EndAccessKey(String id, Optional<Instant> end) implements NamespaceCommand {}

    /** Replaces the secrets of keys, by id, with the same sealed anew. A key that has gone meanwhile stays away. */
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
            Map<String, String> documents) implements NamespaceCommand, Level24 {
        public ChangeIdentities {
            documents = Map.copyOf(documents);
        }
    }

    /**
    * Changes rows of an account's functions.
    *
    * @param rows by ID; an empty one is removed
    * @param createsAccount at a standby, which may not know the account yet
    */
    record ChangeFunctions(AccountName account, Map<String, String> rows,
            boolean createsAccount) implements NamespaceCommand, Level24 {
        /** What the names of the rows begin with, in the table {@code setting}. */
        public static final String PREFIX = "deployment/";

        public ChangeFunctions {
            rows = Map.copyOf(rows);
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
     * @param seen from format level 25 on, the index that the counter's directory.db had applied before it read the containers. The
     *        command is refused if one of them was counted after that. Without it, the last count holds
     */
    record CountUsage(List<Count> counts, Optional<Long> seen) implements NamespaceCommand {
        public CountUsage(List<Count> counts) {
            this(counts, Optional.empty());
        }

        public CountUsage {
            counts = List.copyOf(counts);
        }
    }

    /** @param uploads counted from format level 24 on */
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

    /** Forgets a target that nothing points to. */
    record RemoveTarget(String name) implements NamespaceCommand {}

    /** Adds a webhook, or changes a known one. */
    record PutWebhook(SealedWebhook webhook) implements NamespaceCommand {}

    /** Forgets a webhook, and what it has missed. */
    record RemoveWebhook(String name) implements NamespaceCommand {}

    /** Keeps the other site, and the roles of both. Refused if the known epoch is higher. */
    record PutSite(SealedSite site) implements NamespaceCommand {}

    /** Forgets the other site. */
    record RemoveSite() implements NamespaceCommand {}

    /** Creates, removes or pairs a namespace other than the default one. */
    sealed interface OfNamespace extends NamespaceCommand, Level24 {}

    /** Creates a namespace, or replaces its settings. */
    record PutNamespace(Namespace namespace) implements OfNamespace {}

    /** Refused unless the namespace is empty and unpaired. */
    record RemoveNamespace(NamespaceName namespace) implements OfNamespace {}

    /** {@link PutSite} for a namespace, or {@link RemoveSite} if the site is empty. */
    record PairNamespace(NamespaceName namespace, Optional<SealedSite> site) implements OfNamespace {}

    /** The command that stores or removes the pairing of any namespace. */
    static NamespaceCommand pairing(NamespaceName namespace, Optional<SealedSite> site) {
        return namespace.isDefault()
                ? site.<NamespaceCommand>map(PutSite::new).orElseGet(RemoveSite::new)
                : new PairNamespace(namespace, site);
    }

    /** Lists a container that another site has, under its reference. Answers {@link Outcome.Created}. */
    record AdoptContainer(ContainerEntry container) implements NamespaceCommand {}

    /** Gives a draining container its name back; it is then created like a new one. Answers {@link Outcome.Created}. */
    record ReclaimName(ContainerRef container, boolean following) implements NamespaceCommand {
        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V25;
        }
    }

    /** Keeps what a webhook has missed, and forgets the oldest. */
    record NoteMissed(String webhook, MissedEvent event) implements NamespaceCommand {}

    /**
     * Registers a text as the policy's next version, unless it is the text of its newest one. Answers
     * {@link Outcome.Registered} with the version that has the text.
     */
    record RegisterPolicy(String policy, String text) implements NamespaceCommand {}

    /** Ends a policy; its versions and runs stay. */
    record RemovePolicy(String policy) implements NamespaceCommand {}

    /** Pauses a policy or lets it go on, and says from when on its schedule counts. */
    record TimePolicy(String policy, PolicyRecords.Timing timing) implements NamespaceCommand {}

    /** Lets S3 lifecycles rest, unless they do already. */
    record PauseLifecycles(PolicyRecords.LifecyclePause pause) implements NamespaceCommand {}

    /** Ends a pause of the same buckets. */
    record ResumeLifecycles(PolicyRecords.LifecyclePause pause) implements NamespaceCommand {}

    /** Keeps a run as it is now, and forgets the oldest of its policy. */
    record RecordRun(PolicyRunRecord run) implements NamespaceCommand {}

    /** Keeps what an operator has set for all nodes, or how far a job is, under a name; without a value it is forgotten. */
    record KeepSetting(String name, Optional<String> value) implements NamespaceCommand {}

    /** Draws the next term, which orders the owners of transitions. Answers {@link Outcome.Drawn}. */
    record DrawTerm() implements NamespaceCommand {}

    /** Raises the format level, for good. Only proposed once every member has said that it supports the level. */
    record RaiseLevel(int level) implements NamespaceCommand {}

    /** Replaces a setting of the group map if it has the expected value. An empty text stands for an absent setting. */
    record SwapSetting(String name, String expected, String value) implements NamespaceCommand, Level24 {}
}
