package io.spillway.appliance.job;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

import io.spillway.admin.BackgroundJobAnswer;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import jakarta.inject.Singleton;

/** Raises an alarm for each job that has failed, or that stays blocked. Only the leader looks, from one thread. */
@Singleton
public final class JobAlarms {
    public static final Duration INTERVAL = Duration.ofSeconds(10);
    /** A change of leader or a restarted node blocks a job for less than this. */
    private static final Duration BLOCKED_ALARM_DELAY = Duration.ofSeconds(20);
    /** A failed job cannot be resumed, so its alarm ends after a weekend, or when the job is repeated. */
    private static final Duration FAILURE_ALARM_DURATION = Duration.ofDays(3);
    /** These kinds raise alarms that say more. */
    private static final Set<String> WITH_OWN_ALARMS = Set.of("import", "offload", "export", "put-back", "backup",
            "salvage", "policy", RecoveryTestSource.KIND);

    private final List<JobSource> allSources;
    private final List<JobSource> sources;
    private final AlarmBook alarms;
    private final Clock clock;
    /** When each listed job was last seen neither blocked nor failed, by the subject of its alarm. */
    private final Map<AlarmSubject, Instant> lastHealthy = new HashMap<>();

    JobAlarms(List<JobSource> sources, AlarmBook alarms, Clock clock) {
        this.allSources = sources;
        this.sources = sources.stream().filter(source -> !WITH_OWN_ALARMS.containsAll(source.kinds())).toList();
        this.alarms = alarms;
        this.clock = clock;
    }

    /** Checks the jobs of these namespaces, and clears the alarms of all other jobs. */
    public void check(Collection<NamespaceName> namespaces) {
        Set<AlarmSubject> gone = new HashSet<>(lastHealthy.keySet());
        for (NamespaceName namespace : namespaces) {
            for (JobSource source : sources) {
                try {
                    if (namespace.isDefault() || !(source instanceof UpkeepSource)) {
                        check(namespace, source.listOrFailure(namespace)).forEach(gone::remove);
                    }
                } catch (ObjectStoreException _) {
                    // The directory has an alarm of its own. Until it answers, no job is known to be gone.
                    gone.clear();
                }
            }
        }
        if (namespaces.contains(NamespaceName.DEFAULT)) {
            allSources.forEach(source -> source.listUnreadableJobs().forEach(job -> gone.remove(raiseUnreadable(job))));
        }
        gone.forEach(alarms::clear);
        lastHealthy.keySet().removeAll(gone);
    }

    /** Takes jobs newest first, and returns the subjects of all of them. */
    private List<AlarmSubject> check(NamespaceName namespace, List<JobView> jobs) {
        Instant now = clock.instant();
        List<AlarmSubject> subjects = new ArrayList<>();
        Set<String> titles = new HashSet<>();
        for (JobView view : jobs) {
            BackgroundJobAnswer job = view.toAnswer(List.of());
            Optional<JobView.OwnAlarm> own = view.ownAlarm();
            AlarmSubject subject = own.map(JobView.OwnAlarm::subject).orElse(AlarmKind.JOB.of(job.id())).in(namespace);
            String title = job.kind() + " (" + job.title() + ")";
            boolean failed = titles.add(title) && view.state() == JobState.FAILED;
            if (!failed && !view.isBlocked()) {
                lastHealthy.put(subject, now);
            }
            Instant since = lastHealthy.computeIfAbsent(subject,
                    _ -> failed ? Objects.requireNonNullElse(job.begun(), now) : now);
            if (failed
                    ? now.isBefore(since.plus(FAILURE_ALARM_DURATION))
                    : now.isAfter(since.plus(BLOCKED_ALARM_DELAY))) {
                alarms.raise(subject, own.map(JobView.OwnAlarm::cause).orElse("%s %s: %s".formatted(title,
                        failed ? "has failed" : "is blocked", job.problem())) + ". See: spillway job show " + job.id());
            } else {
                alarms.clear(subject);
            }
            subjects.add(subject);
        }
        return subjects;
    }

    /** Raises an alarm that lasts as long as the job's row is unreadable, and returns its subject. */
    private AlarmSubject raiseUnreadable(JobView job) {
        AlarmSubject subject = AlarmKind.JOB.of(job.id());
        lastHealthy.putIfAbsent(subject, clock.instant());
        alarms.raise(subject, job.toAnswer(List.of()).problem() + ". To delete it: spillway job cancel " + job.id());
        return subject;
    }
}
