package io.spillway.tier.engine;

import java.nio.file.Path;
import java.time.Clock;

import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.tier.alarm.AlarmBook;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.audit.AuditPorts;
import io.spillway.tier.audit.Auditor;
import io.spillway.tier.backup.BackupCheck;
import io.spillway.tier.backup.BackupMaker;
import io.spillway.tier.backup.StoredBackups;
import io.spillway.tier.collect.PackMerges;
import io.spillway.tier.collect.PackRewrites;
import io.spillway.tier.collect.RemoteCollector;
import io.spillway.tier.evacuate.Evacuator;
import io.spillway.tier.evacuate.PairedCopies;
import io.spillway.tier.evacuate.RestoresAhead;
import io.spillway.tier.evidence.Claims;
import io.spillway.tier.evidence.PackEvidence;
import io.spillway.tier.evidence.Readability;
import io.spillway.tier.evidence.Segments;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.journal.PlanNotices;
import io.spillway.tier.move.Admission;
import io.spillway.tier.move.Attempts;
import io.spillway.tier.move.Committer;
import io.spillway.tier.move.MovePipeline;
import io.spillway.tier.move.RecallWriter;
import io.spillway.tier.move.SourceReader;
import io.spillway.tier.move.Uploader;
import io.spillway.tier.move.VersionStore;
import io.spillway.tier.pace.ClientsFirst;
import io.spillway.tier.proof.FormerCopies;
import io.spillway.tier.recall.RecallJobs;
import io.spillway.tier.recall.RecallRequests;
import io.spillway.tier.recall.RecallWalk;
import io.spillway.tier.recall.RequestedRecalls;
import io.spillway.tier.release.Releaser;
import io.spillway.tier.retention.HistoryLocks;
import io.spillway.tier.retention.RetentionKeeper;
import io.spillway.tier.run.ExpiryBrakeAlarms;
import io.spillway.tier.run.InlineHolds;
import io.spillway.tier.run.PolicyGate;
import io.spillway.tier.run.PressureRelief;
import io.spillway.tier.run.ProtectedBuckets;
import io.spillway.tier.run.Spending;
import io.spillway.tier.schedule.PendingRestores;
import io.spillway.tier.target.TargetCircuitBreaker;
import io.spillway.tier.target.TargetWatch;

/** The engine's parts, put together. */
public record EngineParts(AlarmBook alarms, TargetCircuitBreaker breaker, IntentJournal journal, MovePipeline moves,
        BackupMaker backups, Releaser releaser, RemoteCollector collector, PolicyGate gate, PressureRelief relief,
        Spending spending, ExpiryBrakeAlarms brakes, TargetWatch watch, Evacuator evacuator, RestoresAhead ahead,
        PairedCopies copies,
        ArchiveRestores restores,
        Auditor auditor,
        RecallRequests requests, RecallJobs jobs, PendingRestores resting, ClientsFirst clients,
        RetentionKeeper retention, HistoryLocks locks, PackMerges merges, PlanNotices notices,
        Readability readability, BackupCheck backupCheck, Claims claims) {
    /** @param planned told when something has been planned */
    static EngineParts of(TieringPorts ports, EngineSettings settings, TieringTools tools, Runnable planned) {
        Clock clock = tools.clock();
        var failpoints = tools.failpoints();
        var directory = ports.directory();
        var node = ports.node();
        Peers peers = node.turn().peers();
        var alarms = new AlarmBook(clock);
        var breaker = new TargetCircuitBreaker(clock, alarms, node.turn()::place);
        var clients = ClientsFirst.whileThereIsRoom(ports.store().inUse(), settings.besideClients(),
                settings.adaptive(),
                ports.store().pool().use(), System::nanoTime);
        var notices = new PlanNotices(peers);
        var journal = new IntentJournal(directory.transitions(), failpoints, tools.random(), clock, clients, notices);
        Path scratch = node.scratch().resolve("moves");
        var versions = new VersionStore(node.cluster(), directory.candidates(), directory.metachunks(),
                ports.store().objects(), ports.store().chunks());
        var gate = new PolicyGate(ports.policies(), directory.candidates(), ports.targets(), peers,
                ports.store().pool(), clock);
        var restores = new ArchiveRestores(ports.targets(), alarms, clock, directory.texts());
        var reader = new SourceReader(versions, ports.targets(), breaker, restores, clients);
        var moves = new MovePipeline(new Admission(ports.targets(), breaker, settings.move().packs(), scratch), reader,
                new Uploader(new Attempts(node.cluster(), node.turn(), clock, tools.random()), journal, clients,
                        settings.move(), failpoints, directory.time()),
                new Committer(journal, gate, settings.move(), directory.time()),
                new RecallWriter(reader, journal, directory.levels(), node.turn()::epoch, alarms, failpoints), alarms,
                scratch);
        var former = new FormerCopies(directory.objects(), ports.targets(), clock);
        var watch = new TargetWatch(ports.targets(), breaker, alarms,
                new TargetWatch.Directory(directory.candidates(), directory.transitions(), directory.metachunks()),
                clock, System::nanoTime);
        var readability = new Readability(directory.candidates(), directory.history(), directory.queue(),
                ports.store().chunks(), new PackEvidence(directory.objects(), ports.targets(), watch, clock),
                new Segments(directory.candidates(), ports.store().largeObjects()), ports.store().objects(), alarms,
                ports.store().destroyedKeys());
        var requests = new RecallRequests(directory.candidates(), directory.transitions(), journal,
                readability, former, versions, restores);
        var jobs = new RecallJobs(
                new RecallWalk(directory.candidates(), directory.transitions(), ports.policies(), readability),
                new RequestedRecalls(requests, directory.transitions(), journal, gate, clock, planned),
                moves.admission()::limits, name -> breaker.outage(ports.targets(), name), directory.levels(),
                new JobRunner.Host(directory.texts(), node.turn()::isOurs, clock), tools.random());
        var backups = new BackupMaker(directory.backups(), directory.namespace(), directory.candidates(),
                new InlineHolds(ports.policies(), ports.targets(), directory.levels(), peers, clock)::of,
                new BackupMaker.Place(node.cluster(), node.turn(), node.scratch(), ports.targets(), peers,
                        StoredBackups.retention(settings.audit().eraseWithin())),
                new BackupMaker.Tools(alarms, directory.time(), failpoints));
        var retention = new RetentionKeeper(
                new RetentionKeeper.Directory(directory.candidates(), directory.objects(), directory.backups(),
                        directory.levels(), peers),
                ports.targets(), backups, breaker, alarms, clock);
        var protectedBuckets = new ProtectedBuckets(ports.policies(), directory.candidates(), ports.targets(), peers);
        var locks = new HistoryLocks(protectedBuckets, directory.objects(), directory.backups(), backups, breaker,
                alarms, clock);
        var releaser = new Releaser(journal, ports.targets(), breaker,
                new Releaser.Safety(gate, backups, ports.store().chunks(), former, retention),
                new Releaser.Tools(alarms, clock, failpoints));
        var relief = new PressureRelief(directory.candidates(), directory.transitions(), ports.store().pool(),
                directory.texts(), directory.time());
        var spending = new Spending(directory.texts(), ports.policies(), clock);
        var backupCheck = new BackupCheck(backups, directory.backups(), ports.targets(), breaker, alarms,
                directory.texts(), node.cluster(), clock);
        var collector = new RemoteCollector(ports.led().garbage(), backups,
                new PackRewrites(moves, moves.committer()::compactionDue, restores, ports.policies()::price,
                        settings.collect().grace(), alarms),
                locks,
                ports.targets(), breaker,
                target -> watch.silentSince(target).isPresent(), settings.collect(),
                new RemoteCollector.Tools(directory.time(), failpoints, alarms));
        var rows = new Evacuator.Directory(directory.candidates(), directory.objects(), directory.transitions(),
                directory.time());
        var ledRows = new Evacuator.Directory(ports.led().candidates(), directory.objects(), directory.transitions(),
                directory.time());
        var evacuator = new Evacuator(ledRows, journal, ports.store().chunks(), ports.targets(), breaker);
        var copies = new PairedCopies(ledRows, directory.garbage(), ports.targets(),
                moves, backups);
        var ahead = new RestoresAhead(rows, directory.metachunks(), ports.targets(), restores);
        var auditor = new Auditor(new AuditPorts(directory.objects(), directory.candidates(), directory.transitions(),
                directory.garbage(), directory.metachunks(), ports.store().objects(), ports.store().chunks(), journal,
                ports.targets(), breaker, alarms, restores, watch,
                node.cluster(),
                node.scratch(), directory.texts(), node.turn()::isOurs, directory.time(), tools.random(),
                directory.queue(), backupCheck),
                settings.audit(),
                settings.move().longestUpload());
        return new EngineParts(alarms, breaker, journal, moves, backups, releaser, collector, gate, relief,
                spending, new ExpiryBrakeAlarms(directory.expiry(), directory.candidates(), ports.policies(), alarms),
                watch,
                evacuator, ahead, copies, restores, auditor, requests, jobs,
                new PendingRestores(restores, restores::hasArchiveClass, clock), clients, retention,
                locks, new PackMerges(protectedBuckets, directory.objects(), moves, backups, breaker, clock), notices,
                readability, backupCheck, new Claims(readability, directory.backups(), backupCheck, breaker));
    }
}
