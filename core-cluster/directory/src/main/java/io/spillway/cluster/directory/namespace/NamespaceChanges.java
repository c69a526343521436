package io.spillway.cluster.directory.namespace;

import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.registry.PolicyRecords.LifecyclePause;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.sqlite.Database;

/** The namespace's change log, which records the entity that each command changed. */
final class NamespaceChanges {
    private static final int MAX_ENTRIES = 10_000;

    private NamespaceChanges() {}

    private enum Kind {
        BUCKET, ACCOUNT, KEY, TARGET, POLICY, WEBHOOK
    }

    private record Entity(Kind kind, String name) {}

    /** Logs an applied command, and deletes the oldest entries. */
    static void append(Database file, NamespaceCommand command, Origin origin, long now) {
        changedEntity(command).ifPresent(entity -> {
            long position = lastPosition(file) + 1;
            file.updateChecked("INSERT INTO change VALUES (?,?,?,?,?,?)", position, now, entity.kind.name(),
                    entity.name,
                    origin.by());
            file.update("DELETE FROM change WHERE position<=?", position - MAX_ENTRIES);
        });
    }

    /** Freed space counts as a setting, so that it is backed up at once: a restored node cannot count it again. */
    static boolean changesSettings(NamespaceCommand command) {
        return changedEntity(command).isPresent() || changesPairing(command)
                || command instanceof NamespaceCommand.KeepSetting(String name, var _)
                        && StateKind.ofRow(name)
                                .filter(kind -> kind.site().isSetting() || kind == StateKind.FREED_SPACE)
                                .isPresent();
    }

    /**
     * A restore must know of a pairing, or it would accept writes beside the other site. Once the pair has a recovery
     * point, its row changes too often to start a backup.
     */
    private static boolean changesPairing(NamespaceCommand command) {
        Predicate<SealedSite> isNew = site -> site.complete().equals(Instant.EPOCH);
        return command instanceof NamespaceCommand.RemoveSite
                || (command instanceof NamespaceCommand.PutSite(var site) && isNew.test(site))
                || (command instanceof NamespaceCommand.PairNamespace pair && pair.site().stream().allMatch(isNew));
    }

    private static Optional<Entity> changedEntity(NamespaceCommand command) {
        return switch (command) {
            case NamespaceCommand.Activate(var ref) -> Optional.of(new Entity(Kind.BUCKET, ref.value()));
            case NamespaceCommand.FreeName(var ref) -> Optional.of(new Entity(Kind.BUCKET, ref.value()));
            case NamespaceCommand.AddAccessKey key -> Optional.of(new Entity(Kind.KEY, key.id()));
            case NamespaceCommand.EndAccessKey key -> Optional.of(new Entity(Kind.KEY, key.id()));
            case NamespaceCommand.RemoveAccessKey(String id) -> Optional.of(new Entity(Kind.KEY, id));
            case NamespaceCommand.RemoveAccount(var account) -> Optional.of(new Entity(Kind.ACCOUNT, account.value()));
            case NamespaceCommand.ChangeIdentities change ->
                Optional.of(new Entity(Kind.ACCOUNT, change.account().value()));
            case NamespaceCommand.ChangeFunctions change ->
                Optional.of(new Entity(Kind.ACCOUNT, change.account().value())).filter(_ -> change.changesRecords());
            case NamespaceCommand.LimitAccount limit -> Optional.of(new Entity(Kind.ACCOUNT, limit.account().value()));
            case NamespaceCommand.PutTarget(var target) -> Optional.of(new Entity(Kind.TARGET, target.name()));
            case NamespaceCommand.RemoveTarget(String name) -> Optional.of(new Entity(Kind.TARGET, name));
            case NamespaceCommand.RegisterPolicy policy -> Optional.of(new Entity(Kind.POLICY, policy.policy()));
            case NamespaceCommand.RemovePolicy(String name) -> Optional.of(new Entity(Kind.POLICY, name));
            case NamespaceCommand.TimePolicy policy -> Optional.of(new Entity(Kind.POLICY, policy.policy()));
            case NamespaceCommand.PauseLifecycles(var pause) -> Optional.of(pausedEntity(pause));
            case NamespaceCommand.ResumeLifecycles(var pause) -> Optional.of(pausedEntity(pause));
            case NamespaceCommand.PutWebhook(var webhook) -> Optional.of(new Entity(Kind.WEBHOOK, webhook.name()));
            case NamespaceCommand.RemoveWebhook(String name) -> Optional.of(new Entity(Kind.WEBHOOK, name));
            case NamespaceCommand.SwapSetting _ -> Optional.empty();
            case NamespaceCommand.OfNamespace _ -> Optional.empty();
            // Intermediate steps and statistics are not logged.
            // spotless:off
            case NamespaceCommand.ReserveName _, NamespaceCommand.AdoptContainer _, NamespaceCommand.ReclaimName _,
                    NamespaceCommand.PutSite _, NamespaceCommand.RemoveSite _, NamespaceCommand.BeginClosing _,
                    NamespaceCommand.Forget _, NamespaceCommand.SealAccessKeys _, NamespaceCommand.CountUsage _,
                    NamespaceCommand.RecordRun _, NamespaceCommand.DrawTerm _, NamespaceCommand.KeepSetting _,
                    NamespaceCommand.RaiseLevel _, NamespaceCommand.NoteMissed _ ->
                Optional.empty();
            // spotless:on
        };
    }

    private static Entity pausedEntity(LifecyclePause pause) {
        return pause.container().map(ref -> new Entity(Kind.BUCKET, ref.value()))
                .or(() -> pause.account().map(account -> new Entity(Kind.ACCOUNT, account.value())))
                .orElse(new Entity(Kind.POLICY, "s3-lifecycle"));
    }

    static long lastPosition(Database file) {
        return file.queryFirst("SELECT coalesce(max(position), 0) FROM change", row -> row.number(1)).orElse(0L);
    }
}
