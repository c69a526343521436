package io.spillway.tiering.backup;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.keys.AccountKeys;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.targets.OpenTargets;

/**
 * Establishes that a target holds all that a restore with the current recovery key needs. It follows a full backup,
 * which has verified or replaced each bucket's backup, and relies on the audit's listings for the packs.
 */
public final class RestoreCheck {
    private static final RowCodec<Instant> LAST_PASSED_ROWS = RowLayout.RESTORE_CHECK.ofTime();

    private final TieringEngine engine;
    private final OpenTargets targets;
    private final AccountKeys keys;
    private final StateStore stateStore;
    private final Set<String> alarmed = ConcurrentHashMap.newKeySet();

    public RestoreCheck(TieringEngine engine, OpenTargets targets, AccountKeys keys, StateStore stateStore) {
        this.engine = engine;
        this.targets = targets;
        this.keys = keys;
        this.stateStore = stateStore;
    }

    /** Repairs the copies of keys, and raises an alarm for what it cannot repair. Returns why the target has failed. */
    Optional<String> run(String target, Instant begun) {
        Optional<String> problem;
        try {
            repairKeys(target);
            problem = findProblem(target);
            if (problem.isEmpty()) {
                LAST_PASSED_ROWS.in(stateStore).put(target, begun.truncatedTo(ChronoUnit.SECONDS));
            }
        } catch (CloudException | IOException | ObjectStoreException e) {
            problem = Optional.of(String.valueOf(e.getMessage()));
        }
        problem.ifPresentOrElse(why -> {
            alarmed.add(target);
            engine.alarmBook().raise(subject(target),
                    "may be incomplete: " + why + ". When that is fixed, check again: spillway backup create --to "
                            + target);
        }, () -> clear(target));
        return problem;
    }

    void repairKeys(String target) throws CloudException, IOException {
        targets.keys(target).orElseThrow(() -> new IOException("the target was removed")).syncAllKeys();
    }

    /**
     * Returns a value that changes whenever the keys in targets need updating, including by the other site's action.
     */
    Object keyStamp() {
        return List.of(keys.recoveryKey().current(), keys.destroyedAtEitherSite());
    }

    private Optional<String> findProblem(String target) throws ObjectStoreException {
        if (!keys.damagedFiles().isEmpty()) {
            return Optional.of(
                    "the key file " + keys.damagedFiles().getFirst()
                            + " is damaged, so its copy there cannot be verified");
        }
        if (keys.recoveryKey().current().isEmpty() && targets.anyEncrypted()) {
            return Optional.of("the file of the recovery key is missing, so no copy of a key can be verified");
        }
        return engine.auditor().reports().stream().filter(report -> report.target().equals(target))
                .flatMap(report -> report.troubles().stream()).findFirst()
                .map(trouble -> "the audit cannot read " + trouble.example() + "; see spillway target audit " + target);
    }

    /** When the last check began that the target passed. */
    Optional<Instant> lastPassedAt(String target) {
        return LAST_PASSED_ROWS.in(stateStore).find(target);
    }

    /** Ends the alarms of targets that this node no longer backs up to. */
    void clearAlarmsExcept(List<String> current) {
        alarmed.stream().filter(target -> !current.contains(target)).forEach(this::clear);
    }

    private void clear(String target) {
        alarmed.remove(target);
        engine.alarmBook().clear(subject(target));
    }

    private static AlarmSubject subject(String target) {
        return AlarmKind.RESTORE_CHECK.of(target);
    }
}
