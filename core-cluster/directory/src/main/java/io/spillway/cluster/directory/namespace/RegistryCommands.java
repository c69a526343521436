package io.spillway.cluster.directory.namespace;

import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.event.MissedEvent;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.PolicyRecords.LifecyclePause;
import io.spillway.cluster.api.registry.PolicyRecords.PolicyRecord;
import io.spillway.cluster.api.registry.PolicyRunRecord;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry.State;
import io.spillway.cluster.directory.NamespaceCommand.RegisterPolicy;
import io.spillway.cluster.directory.NamespaceCommand.TimePolicy;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.SealedTarget;
import io.spillway.cluster.directory.SealedWebhook;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.sqlite.Database;

/** Applies the commands that change targets, webhooks, sites, settings and policies. */
final class RegistryCommands {
    private RegistryCommands() {}

    static Outcome putTarget(Database file, SealedTarget target) {
        Optional<SealedTarget> known = RegistryRows.findTarget(file, target.name());
        if (known.isPresent()) {
            SealedTarget former = known.get();
            if (!former.kind().equals(target.kind()) || !former.fingerprint().equals(target.fingerprint())) {
                return new Outcome.Refused(new Refusal.TargetTaken(former.kind(), former.fingerprint()));
            }
            if (former.ownerEpoch() > target.ownerEpoch()) {
                return new Outcome.Refused(new Refusal.OwnerSuperseded(former.ownerEpoch()));
            }
        }
        RegistryRows.put(file, target);
        return new Outcome.Done();
    }

    static Outcome removeTarget(Database file, String name) {
        file.update("DELETE FROM target WHERE name=?", name);
        return new Outcome.Done();
    }

    static Outcome putWebhook(Database file, SealedWebhook webhook) {
        file.updateChecked("INSERT OR REPLACE INTO webhook VALUES (?,?,?)", webhook.name(),
                Cbor.encode(webhook));
        return new Outcome.Done();
    }

    static Outcome removeWebhook(Database file, String name) {
        file.update("DELETE FROM webhook WHERE name=?", name);
        file.update("DELETE FROM missed WHERE webhook=?", name);
        return new Outcome.Done();
    }

    static Outcome putSite(Database file, SealedSite site) {
        Optional<SealedSite> known = RegistryRows.findSitePairing(file);
        if (known.filter(former -> former.epoch() > site.epoch()).isPresent()) {
            return new Outcome.Refused(new Refusal.OwnerSuperseded(known.get().epoch()));
        }
        file.updateChecked("REPLACE INTO site VALUES (1,?,?)", Cbor.encode(site));
        return new Outcome.Done();
    }

    static Outcome removeSite(Database file) {
        file.update("DELETE FROM site");
        return new Outcome.Done();
    }

    static Outcome putSetting(Database file, String name, Optional<String> value) {
        if (value.isPresent()) {
            file.updateChecked("REPLACE INTO setting VALUES (?,?,?)", name, value.get());
        } else {
            file.update("DELETE FROM setting WHERE name=?", name);
        }
        return new Outcome.Done();
    }

    static Outcome recordMissedEvent(Database file, String webhook, MissedEvent event) {
        file.update("INSERT INTO missed (webhook, value) VALUES (?,?)", webhook, Cbor.encode(event));
        file.update("""
                DELETE FROM missed WHERE webhook=?1 AND id<=(
                  SELECT id FROM missed WHERE webhook=?1 ORDER BY id DESC LIMIT 1 OFFSET ?2)""", webhook,
                MissedEvent.MAX_KEPT_PER_WEBHOOK);
        return new Outcome.Done();
    }

    static Outcome registerPolicy(Database file, RegisterPolicy command, long now) {
        Optional<PolicyRecord> newest = PolicyRows.findNewestVersion(file, command.policy());
        if (newest.isPresent() && newest.get().text().equals(command.text())) {
            PolicyRows.putInForce(file, newest.get(), now);
            return new Outcome.Registered(newest.get().number(), newest.get().registered());
        }
        long number = newest.map(PolicyRecord::number).orElse(0L) + 1;
        Instant registered = Instant.ofEpochMilli(now);
        PolicyRecord next = new PolicyRecord(command.policy(), number, command.text(), registered);
        PolicyRows.insert(file, next);
        PolicyRows.putInForce(file, next, now);
        return new Outcome.Registered(number, registered);
    }

    static Outcome removePolicy(Database file, String policy) {
        file.update("DELETE FROM policy_in_force WHERE name=?", policy);
        return new Outcome.Done();
    }

    static Outcome setPolicyTiming(Database file, TimePolicy command) {
        file.update("UPDATE policy_in_force SET paused=?, counted=? WHERE name=?",
                command.timing().paused().map(Instant::toEpochMilli).orElse(null),
                command.timing().counted().toEpochMilli(), command.policy());
        return new Outcome.Done();
    }

    static Outcome pauseLifecycles(Database file, LifecyclePause pause) {
        if (pause.container().isPresent() && NamespaceRows.byRef(file, pause.container().get())
                .filter(entry -> entry.state() != State.DRAINING).isEmpty()) {
            return new Outcome.Refused(new Refusal.NoSuchContainer());
        }
        file.update("INSERT OR IGNORE INTO lifecycle_pause VALUES (?,?,?)", accountOrEmpty(pause),
                containerOrEmpty(pause),
                pause.since().toEpochMilli());
        return new Outcome.Done();
    }

    static Outcome resumeLifecycles(Database file, LifecyclePause pause) {
        file.update("DELETE FROM lifecycle_pause WHERE account=? AND container=?", accountOrEmpty(pause),
                containerOrEmpty(pause));
        return new Outcome.Done();
    }

    private static String accountOrEmpty(LifecyclePause pause) {
        return pause.account().map(AccountName::value).orElse("");
    }

    private static String containerOrEmpty(LifecyclePause pause) {
        return pause.container().map(ContainerRef::value).orElse("");
    }

    static Outcome recordRun(Database file, PolicyRunRecord run) {
        if (run.state() == PolicyRunRecord.State.WAITING && run.trigger() == PolicyRunRecord.Trigger.CLOCK) {
            file.update("UPDATE policy_in_force SET counted=? WHERE name=?", run.instant().toEpochMilli(),
                    run.policy());
        }
        file.update("INSERT OR REPLACE INTO policy_run VALUES (?,?,?,?)", run.policy(), run.number(),
                run.state().isOpen() ? 1 : 0, Cbor.encode(run));
        file.update("DELETE FROM policy_run WHERE name=? AND number<=? AND open=0", run.policy(),
                run.number() - PolicyRecords.RUNS_KEPT);
        return new Outcome.Done();
    }
}
