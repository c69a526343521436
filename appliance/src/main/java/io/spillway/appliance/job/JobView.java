package io.spillway.appliance.job;

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.exceptions.HttpStatusException;
import io.spillway.admin.ActivityAnswer;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.BackgroundJobAnswer;
import io.spillway.admin.WorkState;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.transfer.ActivityAnswers;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.job.StoredJob;
import io.spillway.cluster.api.state.UnreadableRowException;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.JobClaims;
import io.spillway.line.meter.Reading;
import io.spillway.line.meter.TransferId;
import org.jspecify.annotations.Nullable;

/** A snapshot of one job, with the actions that it accepts in that state. It lives for one request. */
final class JobView {
    /** Throws the feature's own refusal if the job has changed since the snapshot. */
    interface Change {
        void apply() throws Exception;
    }

    interface Pause {
        void set(boolean paused) throws Exception;
    }

    interface RateLimit {
        void set(long bytesPerSecond) throws Exception;
    }

    /** Replaces the general alarm of a failed job, which advises to repeat it. */
    record OwnAlarm(AlarmSubject subject, String cause) {}

    /** Begins the ID of a job whose row cannot be decoded. */
    static final String UNREADABLE_ID_PREFIX = "unreadable:";

    private final String id;
    private final String kind;
    private final String title;
    private final Map<JobAction, Change> actions = new EnumMap<>(JobAction.class);
    private final List<String> findings = new ArrayList<>();
    private JobState state;
    private Role role = Role.OPERATOR;
    private Predicate<TransferId> meterFilter;
    private Function<Reading, ActivityAnswer> meterAnswer = ActivityAnswers::of;
    private @Nullable Instant startedAt;
    private @Nullable Long completedCount;
    private @Nullable Long total;
    private String unit = "object";
    private @Nullable String problem;
    private boolean blocked;
    private long failures;
    private @Nullable RateLimit limit;
    private long bytesPerSecondLimit;
    private String adviceForUnsupportedAction = "";
    private UnaryOperator<Assessment> scope = UnaryOperator.identity();
    private @Nullable Assessment ownAssessment;
    private Optional<OwnAlarm> ownAlarm = Optional.empty();

    JobView(String id, String kind, String title, JobState state) {
        this.id = id;
        this.kind = kind;
        this.title = title;
        this.state = state;
        this.meterFilter = meter -> meter.run().equals(id);
    }

    /** A runner's job, with the actions that it accepts. */
    static <J extends StoredJob<J>> JobView of(JobRunner<J> runner, J job, String id, String kind, String title) {
        JobView view = new JobView(id, kind, title, job.state()).withStartTime(job.begun()).withProblem(job.problem())
                .blockedIf(runner.isBlocked(job.id()));
        Stream.of(JobAction.values())
                .filter(action -> runner.stateAfter(job, action).filter(next -> next != job.state()).isPresent())
                .forEach(action -> view.actions.put(action, () -> runner.control(job.id(), action)));
        return view;
    }

    static JobView forUnreadableRows(UnreadableRowException error, String kind) {
        return new JobView(UNREADABLE_ID_PREFIX + error.row().replace('/', ':'), kind, "unreadable row " + error.row(),
                JobState.FAILED).withProblem(Optional.ofNullable(error.getMessage()));
    }

    /** Shows each unreadable row of a runner as a failed job. Cancelling that job deletes the row. */
    static List<JobView> forUnreadableRows(JobRunner<?> runner, String kind) {
        List<JobView> views = new ArrayList<>();
        runner.unreadable().forEach((id, error) -> {
            JobView view = forUnreadableRows(error, kind);
            views.add(view.allowAction(JobAction.CANCEL, () -> {
                runner.deleteUnreadable(id);
                view.state = JobState.CANCELLED;
                view.problem = null;
                view.actions.clear();
            }, JobState.FAILED));
        });
        return views;
    }

    String id() {
        return id;
    }

    Role role() {
        return role;
    }

    JobView withStartTime(Instant time) {
        startedAt = time.equals(Instant.EPOCH) ? null : time;
        return this;
    }

    JobView withProgress(long count, String singularUnit) {
        completedCount = count;
        unit = singularUnit;
        return this;
    }

    JobView of(long count) {
        total = count;
        return this;
    }

    JobView withProblem(Optional<String> text) {
        problem = text.orElse(null);
        return this;
    }

    /** Marks the problem as a fault, unlike a wait for a queue, a budget or an archive. */
    JobView blockedIf(boolean fault) {
        blocked = fault;
        return this;
    }

    JobView withOwnAlarm(AlarmSubject subject, String cause) {
        ownAlarm = Optional.of(new OwnAlarm(subject, cause));
        return this;
    }

    Optional<OwnAlarm> ownAlarm() {
        return ownAlarm;
    }

    boolean isBlocked() {
        return blocked;
    }

    JobState state() {
        return state;
    }

    JobView addFindings(List<String> lines) {
        findings.addAll(lines);
        return this;
    }

    /** Adds failures, and a finding that explains them. */
    JobView addFailures(long count, String what) {
        if (count > 0) {
            failures += count;
            findings.add("%s: %,d".formatted(what, count));
        }
        return this;
    }

    JobView addFailures(List<String> lines) {
        failures += lines.size();
        return addFindings(lines);
    }

    JobView withMeterFilter(Predicate<TransferId> own) {
        meterFilter = own;
        return this;
    }

    JobView withMeterAnswer(Function<Reading, ActivityAnswer> own) {
        meterAnswer = own;
        return this;
    }

    JobView controlledBy(Role least) {
        role = least;
        return this;
    }

    /** Offers an action if the job is in one of these states. */
    JobView allowAction(JobAction action, Change change, JobState... states) {
        if (List.of(states).contains(state)) {
            actions.put(action, change);
        }
        return this;
    }

    /** Recurring work can be paused between its passes too. */
    JobView allowPauseAndResume(Pause pause) {
        return allowAction(JobAction.PAUSE, () -> pause.set(true), JobState.IDLE, JobState.RUNNING, JobState.DONE)
                .allowAction(JobAction.RESUME, () -> pause.set(false), JobState.PAUSED);
    }

    JobView withRateLimit(long bytesPerSecond, RateLimit change) {
        bytesPerSecondLimit = bytesPerSecond;
        limit = change;
        return this;
    }

    /** Names what to do instead of an action that this kind lacks. */
    JobView withAlternative(String advice) {
        adviceForUnsupportedAction = "; " + advice;
        return this;
    }

    /** Does nothing if the job is in that state already. */
    void perform(JobAction action) throws Exception {
        boolean already = switch (action) {
            case PAUSE -> state == JobState.PAUSED;
            case RESUME -> state == JobState.RUNNING || actions.containsKey(JobAction.PAUSE);
            case CANCEL -> state == JobState.CANCELLING || state == JobState.CANCELLED;
        };
        if (!already) {
            Optional.ofNullable(actions.get(action)).orElseThrow(() -> unsupportedActionError(lowerCaseName(action)))
                    .apply();
        }
    }

    void setLimit(long bytesPerSecond) throws Exception {
        Optional.ofNullable(limit).orElseThrow(() -> unsupportedActionError("limit")).set(bytesPerSecond);
    }

    /** Returns the job's kind and state as metric labels. */
    List<String> labels() {
        return List.of(kind, state.label());
    }

    private HttpStatusException unsupportedActionError(String action) {
        return new HttpStatusException(HttpStatus.CONFLICT,
                "cannot %s job %s: it is %s, and accepts %s%s".formatted(action, id, lowerCaseName(state),
                        accepted().isEmpty() ? "no action" : "only " + String.join(", ", accepted()),
                        adviceForUnsupportedAction));
    }

    private List<String> accepted() {
        return Stream
                .concat(actions.keySet().stream().map(JobView::lowerCaseName),
                        Stream.ofNullable(limit).map(_ -> "limit"))
                .toList();
    }

    BackgroundJobAnswer toAnswer(List<Reading> readings) {
        return new BackgroundJobAnswer(id, kind, title, WorkState.of(state), startedAt, completedCount, total, unit,
                problem, failures,
                findings, accepted(), bytesPerSecondLimit,
                readings.stream().filter(reading -> meterFilter.test(reading.id())).map(meterAnswer).toList(),
                AssessmentAnswer.of(assess()));
    }

    /** Replaces the assessment that follows from the job's state and failures. */
    JobView withAssessment(Assessment own) {
        ownAssessment = own;
        return this;
    }

    /** States whether the job's selection has matched anything, which a kind with a selection has to say. */
    JobView withScope(boolean matches, String otherwise) {
        scope = assessment -> assessment.require(JobClaims.SCOPE, matches, otherwise);
        return this;
    }

    Assessment assess() {
        if (ownAssessment != null) {
            return ownAssessment;
        }
        Assessment ended = JobClaims.assess(JobClaims.of(kind), Instant.now(), id, state, Optional.ofNullable(problem));
        return state == JobState.DONE || state == JobState.IDLE
                ? scope.apply(ended).require(JobClaims.COMPLETE, failures == 0,
                        "it has " + Plural.count(failures, "failure") + "; see: spillway job show " + id)
                : ended;
    }

    static String lowerCaseName(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
