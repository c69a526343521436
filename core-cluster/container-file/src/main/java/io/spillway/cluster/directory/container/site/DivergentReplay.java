package io.spillway.cluster.directory.container.site;

import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.directory.DivergentChange;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.StreamCommand.ApplyDivergent;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.history.VersionGaps;
import io.spillway.cluster.directory.container.object.ObjectCommands;
import io.spillway.cluster.directory.container.policy.Exemptions;
import io.spillway.cluster.directory.container.setting.BucketVersioning;
import io.spillway.cluster.directory.container.setting.LifecycleTable;
import io.spillway.cluster.directory.container.setting.NotificationTable;
import io.spillway.cluster.directory.container.setting.SettingTable;
import io.spillway.cluster.directory.container.setting.TagTable;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.VersionLock;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;

/** Applies a former primary's unreplicated metadata change at the primary, as a new change that is replicated. */
public final class DivergentReplay {
    private DivergentReplay() {}

    public static Outcome apply(Transaction operation, ApplyDivergent command) {
        Transaction tx = operation.withOrigin(new Origin(DivergentChange.ORIGIN, Origin.Way.DIRECT));
        DivergentChange change = command.change();
        Optional<VersionId> version = Optional.of(change.version());
        return switch (change.kind()) {
            case SETTINGS -> replaySettings(tx, change.settings().orElseThrow(), command.scope());
            case LOCK -> replayLock(tx, change);
            case TAGS -> ObjectCommands.replaceTags(tx, new ObjectCommand.TagObject(command.container(),
                    change.key().orElseThrow(), version, change.head().orElseThrow().tags()));
            case ATTRIBUTES -> {
                ObjectHead head = change.head().orElseThrow();
                yield ObjectCommands.replaceAttributes(tx, new ObjectCommand.ReplaceAttributes(command.container(),
                        head.key(), change.version(), head.attributes(), Optional.of(head.tags()),
                        WriteCondition.ALWAYS));
            }
            case ACL -> ObjectCommands.setAcl(tx,
                    new ObjectCommand.SetObjectAcl(command.container(), change.key().orElseThrow(), change.version(),
                            change.head().orElseThrow().attributes().system(Acl.NAME), Optional.empty()));
            case DELETE -> delete(tx, command, version);
            case MARKER -> replayDeleteMarker(tx, command);
        };
    }

    private static Outcome replayDeleteMarker(Transaction tx, ApplyDivergent command) {
        Optional<VersionRow> current = ObjectCommands.findCurrentRow(tx, command.change().key().orElseThrow());
        if (current.isEmpty()) {
            return new Outcome.Done();
        }
        if (tx.header().versioning != Versioning.ENABLED) {
            return new Outcome.Refused(new Refusal.WrongVersioning("versioning is not enabled here"));
        }
        return current.get().value().stamp() > command.change().position()
                ? new Outcome.Refused(new Refusal.ConditionFailed())
                : delete(tx, command, Optional.empty());
    }

    private static Outcome delete(Transaction tx, ApplyDivergent command, Optional<VersionId> version) {
        return ObjectCommands.delete(tx, new ObjectCommand.DeleteObject(command.container(),
                command.change().key().orElseThrow(), version, WriteCondition.ALWAYS, command.change().version(),
                command.graces()));
    }

    private static Outcome replayLock(Transaction tx, DivergentChange change) {
        ObjectHead head = change.head().orElseThrow();
        Optional<VersionRow> found = VersionTable.findRow(tx.file(), head.key(), change.version());
        if (found.isEmpty()) {
            return new Outcome.Refused(new Refusal.NoSuchVersion());
        }
        VersionRow row = found.get();
        change.stays().ifPresent(until -> Exemptions.extend(tx, row, until));
        VersionLock stronger = row.value().lock().withStricterTerms(tx, head.lock());
        if (!stronger.terms().equals(row.value().lock().terms())) {
            if (stronger.terms().needsObjectLock()) {
                enableLocking(tx, ObjectLock.Settings.NO_DEFAULT_RETENTION);
            }
            if (stronger.terms().freed().isPresent()) {
                BucketVersioning.keepVersions(tx);
            }
            row.withValue(tx, row.value().withLock(stronger)).update(tx);
            ChangeTable.recordChange(tx, Change.Kind.LOCK, row);
        }
        return new Outcome.Done();
    }

    /** Object lock needs versioning; without it an overwrite would destroy a locked version. */
    private static void enableLocking(Transaction tx, ObjectLock.Settings locking) {
        if (tx.header().locking == null) {
            setVersioning(tx, Versioning.ENABLED);
            tx.header().locking = locking;
            ChangeTable.recordSettings(tx);
        }
    }

    /** Below format level 27 some replicas may note no gap here, and all must write the same rows. */
    private static void setVersioning(Transaction tx, Versioning next) {
        if (tx.header().level.has(FormatFeature.MARKER_GAPS)) {
            VersionGaps.noteVersioning(tx, next);
        }
        tx.header().versioning = next;
    }

    private static Outcome replaySettings(Transaction tx, Section.Settings settings, DivergentChange.Scope scope) {
        settings.locking().ifPresent(locking -> enableLocking(tx, locking));
        if (scope == DivergentChange.Scope.LOCKS) {
            return new Outcome.Done();
        }
        Header header = tx.header();
        settings.locking().ifPresent(locking -> header.locking = locking);
        if (header.locking == null && settings.versioning() != Versioning.OFF) {
            setVersioning(tx, settings.versioning());
        }
        header.maxObjects = settings.mostObjects().orElse(null);
        header.maxBytes = settings.mostBytes().orElse(null);
        TagTable.replace(tx, settings.tags());
        boolean hasLedger = BucketVersioning.mustKeepVersions(tx);
        SettingTable.replace(tx, settings.documents().orElse(Map.of()));
        if (hasLedger) {
            BucketVersioning.keepVersions(tx);
        }
        if (!settings.lifecycle().equals(LifecycleTable.find(tx.file()))) {
            Outcome _ = LifecycleTable.store(tx, settings.lifecycle());
        }
        return NotificationTable.store(tx, settings.notifications());
    }
}
