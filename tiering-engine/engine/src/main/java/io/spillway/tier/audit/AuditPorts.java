package io.spillway.tier.audit;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.history.ProtectionQueue;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Garbage;
import io.spillway.cluster.api.transition.LocalChunks;
import io.spillway.cluster.api.transition.Metachunks;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.backup.BackupCheck;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.targets.TargetCircuitBreaker;
import io.spillway.tier.targets.TargetWatch;
import io.spillway.tier.targets.Targets;

/**
 * The audit's dependencies.
 *
 * @param reader reads objects within their targets' rate limits
 * @param scratch a folder for temporary files
 * @param stateStore stores the audits' progress
 * @param isLeader whether this node is the leader
 */
public record AuditPorts(RemoteObjects objects, Candidates candidates, Transitions transitions, Garbage garbage,
        Metachunks metachunks, ObjectReader reader, LocalChunks chunks, IntentJournal journal, Targets targets,
        TargetCircuitBreaker breaker, AlarmBook alarms,
        ArchiveRestores restores, TargetWatch watch,
        ClusterId cluster, Path scratch, StateStore stateStore, BooleanSupplier isLeader, InstantSource time,
        RandomGenerator random, ProtectionQueue queue, BackupCheck backups) {}
