package io.spillway.cluster.directory.namespace;

import java.util.Optional;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.registry.PolicyRecords.LifecyclePause;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.sqlite.Database;

/** The namespace's change log, which records the entity that each command changed. */
final class NamespaceChanges {
    private static final int KEPT = 10_000;

    private NamespaceChanges() {}

    private enum Kind {
        BUCKET, ACCOUNT, KEY, TARGET, POLICY, WEBHOOK
    }

    private record Thing(Kind kind, String name) {}

    /** Logs an applied command, and deletes the oldest entries. */
    static void note(Database file, NamespaceCommand command, Origin origin, long now) {
        thing(command).ifPresent(thing -> {
            long position = last(file) + 1;
            file.updateChecked("INSERT INTO change VALUES (?,?,?,?,?,?)", position, now, thing.kind.name(), thing.name,
                    origin.by());
            file.update("DELETE FROM change WHERE position<=?", position - KEPT);
        });
    }

    static boolean changesSettings(NamespaceCommand command) {
        return thing(command).isPresent() || command instanceof NamespaceCommand.KeepSetting(String name, var _)
                && StateKind.ofRow(name).filter(kind -> kind.site().isSetting()).isPresent();
    }

    private static Optional<Thing> thing(NamespaceCommand command) {
        return switch (command) {
            case NamespaceCommand.Activate(var ref) -> Optional.of(new Thing(Kind.BUCKET, ref.value()));
            case NamespaceCommand.FreeName(var ref) -> Optional.of(new Thing(Kind.BUCKET, ref.value()));
            case NamespaceCommand.AddAccessKey key -> Optional.of(new Thing(Kind.KEY, key.id()));
            case NamespaceCommand.EndAccessKey key -> Optional.of(new Thing(Kind.KEY, key.id()));
            case NamespaceCommand.RemoveAccessKey(String id) -> Optional.of(new Thing(Kind.KEY, id));
            case NamespaceCommand.RemoveAccount(var account) -> Optional.of(new Thing(Kind.ACCOUNT, account.value()));
            case NamespaceCommand.ChangeIdentities change ->
                Optional.of(new Thing(Kind.ACCOUNT, change.account().value()));
            case NamespaceCommand.ChangeFunctions change ->
                Optional.of(new Thing(Kind.ACCOUNT, change.account().value())).filter(_ -> change.changesRecords());
            case NamespaceCommand.LimitAccount limit -> Optional.of(new Thing(Kind.ACCOUNT, limit.account().value()));
            case NamespaceCommand.PutTarget(var target) -> Optional.of(new Thing(Kind.TARGET, target.name()));
            case NamespaceCommand.RemoveTarget(String name) -> Optional.of(new Thing(Kind.TARGET, name));
            case NamespaceCommand.RegisterPolicy policy -> Optional.of(new Thing(Kind.POLICY, policy.policy()));
            case NamespaceCommand.RemovePolicy(String name) -> Optional.of(new Thing(Kind.POLICY, name));
            case NamespaceCommand.TimePolicy policy -> Optional.of(new Thing(Kind.POLICY, policy.policy()));
            case NamespaceCommand.PauseLifecycles(var pause) -> Optional.of(paused(pause));
            case NamespaceCommand.ResumeLifecycles(var pause) -> Optional.of(paused(pause));
            case NamespaceCommand.PutWebhook(var webhook) -> Optional.of(new Thing(Kind.WEBHOOK, webhook.name()));
            case NamespaceCommand.RemoveWebhook(String name) -> Optional.of(new Thing(Kind.WEBHOOK, name));
            case NamespaceCommand.SwapSetting _ -> Optional.empty();
            case NamespaceCommand.OfNamespace _ -> Optional.empty();
            // Intermediate steps and statistics are not logged.
            case NamespaceCommand.ReserveName _,NamespaceCommand.AdoptContainer _,NamespaceCommand.ReclaimName _,NamespaceCommand.PutSite _,NamespaceCommand.RemoveSite _,NamespaceCommand.BeginClosing _,NamespaceCommand.Forget _,NamespaceCommand.SealAccessKeys _,NamespaceCommand.CountUsage _,NamespaceCommand.RecordRun _,NamespaceCommand.DrawTerm _,NamespaceCommand.KeepSetting _,NamespaceCommand.RaiseLevel _,NamespaceCommand.NoteMissed _ ->
                Optional.empty();
        };
    }

    private static Thing paused(LifecyclePause pause) {
        return pause.container().map(ref -> new Thing(Kind.BUCKET, ref.value()))
                .or(() -> pause.account().map(account -> new Thing(Kind.ACCOUNT, account.value())))
                .orElse(new Thing(Kind.POLICY, "s3-lifecycle"));
    }

    static long last(Database file) {
        return file.one("SELECT coalesce(max(position), 0) FROM change", row -> row.number(1)).orElse(0L);
    }
}
