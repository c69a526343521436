package io.spillway.tier.protect;

import java.time.Clock;

import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.ProtectionQueue;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.LocalChunks;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.tier.backup.BackupMaker;
import io.spillway.tier.evidence.Readability;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.retention.HistoryLocks;
import io.spillway.tier.run.LocalPool;
import io.spillway.tier.run.PolicyVersions;
import io.spillway.tier.schedule.Leadership;
import io.spillway.tier.targets.TargetCircuitBreaker;
import io.spillway.tier.targets.Targets;

/**
 * The dependencies of continuous protection.
 *
 * @param wake wakes the engine to start planned work
 * @param ledCandidates lists only the buckets that this node leads
 */
public record ProtectionPorts(History history, ProtectionQueue queue, Candidates candidates, Candidates ledCandidates,
        Transitions transitions, ContainerBackups backupRecords, StateStore stateStore, LocalChunks chunks,
        LocalPool pool,
        Targets targets, PolicyVersions policies, Leadership leadership, IntentJournal journal, BackupMaker backups,
        HistoryLocks locks, TargetCircuitBreaker breaker, AlarmBook alarms, Clock clock, Runnable wake,
        Readability readability) {}
