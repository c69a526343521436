package io.spillway.functions.trigger;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.functions.api.FunctionException;
import io.spillway.functions.trigger.Batch.Amount;
import io.spillway.policy.predicate.Predicate;

/** The batches of one function. Each is counted first, and starts when somebody has seen the estimate. */
public final class Batches extends JobRunner<Batch> {
    private static final int MAX_ACTIVE = 4;
    private static final int MAX_HISTORY = 20;
    /** Objects between two checkpoints. */
    private static final int PAGE_SIZE = 200;
    private static final int MAX_IN_FLIGHT = 16;
    /** While clients are active, objects run one at a time with this pause, so that a batch still ends. */
    private static final Duration PAUSE_FOR_CLIENTS = Duration.ofSeconds(1);

    private final TriggerSite site;
    private final Candidates objects;
    private final Delivery delivery;

    Batches(String path, Host host, TriggerSite site, Candidates objects, Delivery delivery) {
        super("batch", RowLayout.BATCH.of((_, row) -> decode(row), Batches::encode).under(path), MAX_HISTORY, host);
        this.site = site;
        this.objects = objects;
        this.delivery = delivery;
    }

    public Batch require(String id) throws FunctionException {
        return find(id).orElseThrow(
                () -> new FunctionException("there is no batch " + id + "; spillway job list --kind batch lists them"));
    }

    /** Begins to count the objects of {@code BUCKET[/PREFIX]}, without reading their bytes. */
    public synchronized Batch plan(String path, String filter)
            throws FunctionException, JobRefusedException, ObjectStoreException {
        requireCapacity();
        String[] parts = path.split("/", 2);
        AccountName account = delivery.function().id().account();
        TriggerSite.Bucket bucket = Optional.of(parts[0]).filter(ContainerName::isLegal)
                .map(account.namespace()::bucket)
                .flatMap(site::bucket)
                .filter(found -> found.account().equals(account)).orElseThrow(() -> new FunctionException(
                        "account " + account + " has no bucket \"" + parts[0]
                                + "\"; name one of its own as BUCKET[/PREFIX]"));
        if (path.length() > Triggers.MAX_LENGTH) {
            throw new FunctionException("the prefix is longer than any key; shorten it");
        }
        TriggerFilter _ = TriggerFilter.compile(filter);
        // Objects are stamped by the directory's time, which may be ahead of the clock.
        long now = Math.max(host().clock().millis(), objects.scanState(bucket.ref()).time().toEpochMilli());
        return add(new Batch(UUID.randomUUID().toString().substring(0, 8), now, bucket.ref().value(), parts[0],
                parts.length > 1 ? parts[1] : "", filter, JobState.PLANNING, Amount.NONE, Map.of(),
                new Batch.Checkpoint("", 0, 0), null), Integer.MAX_VALUE);
    }

    @Override
    public synchronized Batch control(String id, JobAction action) throws JobRefusedException, ObjectStoreException {
        if (action == JobAction.RESUME) {
            requireCapacity();
        }
        return super.control(id, action);
    }

    private void requireCapacity() throws JobRefusedException {
        if (!site.isPrimary(delivery.function().id())) {
            throw new JobRefusedException("functions do not run at a secondary site; run the batch at the primary");
        }
        if (list().stream().filter(batch -> batch.state().isActive()).count() >= MAX_ACTIVE) {
            throw new JobRefusedException(
                    "the function has " + MAX_ACTIVE + " active batches; wait for one, or cancel it");
        }
    }

    private static Batch decode(String row) {
        ObjectNode fields = Json.read(row, ObjectNode.class);
        JobState state = fields.has("paused")
                ? JobState.PAUSED
                : JobState.ofCountingName(fields.path("state").asText());
        return Json.read(fields.put("state", state.name()).toString(), Batch.class);
    }

    /** A paused batch is stored as a ready one with the field {@code paused}. */
    private static String encode(Batch batch) {
        ObjectNode fields = Json.read(Json.write(batch), ObjectNode.class);
        fields.remove("waitingFor");
        return (batch.state() == JobState.PAUSED
                ? fields.put("state", JobState.READY.name()).put("paused", true)
                : fields.put("state", batch.state().countingName())).toString();
    }

    @Override
    protected boolean interruptsOnStop() {
        return true;
    }

    @Override
    protected PeriodicTask.Work createStep(JobRun<Batch> run) {
        return () -> {
            TriggerFilter filter = TriggerFilter.compile(run.job().filter());
            Batch next = run.state() == JobState.PLANNING ? count(run.job(), filter) : runPage(run.job(), filter);
            run.checkpoint(_ -> next);
        };
    }

    private Batch count(Batch batch, TriggerFilter filter) throws ObjectStoreException, InterruptedException {
        Amount total = Amount.NONE;
        Map<String, Amount> tiered = new TreeMap<>();
        for (List<Candidate> page = page(batch, ""); !page.isEmpty(); page = page(batch, key(page.getLast()))) {
            for (Candidate object : matching(batch, filter, page)) {
                var amount = new Amount(1, object.generation().length());
                total = total.plus(amount);
                object.target().filter(_ -> !object.local())
                        .ifPresent(target -> tiered.merge(target, amount, Amount::plus));
            }
            Thread.sleep(site.hasClients() ? 10 : 0);
        }
        return batch.counted(total, tiered);
    }

    private Batch runPage(Batch batch, TriggerFilter filter)
            throws ObjectStoreException, InterruptedException, ExecutionException {
        Batch.Checkpoint before = batch.checkpoint();
        List<Candidate> page = page(batch, before.after());
        if (page.isEmpty()) {
            return batch.withState(JobState.DONE);
        }
        List<Future<Boolean>> results = new ArrayList<>();
        String last = key(page.getLast());
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        try {
            for (Candidate object : matching(batch, filter, page)) {
                if (results.size() >= MAX_IN_FLIGHT) {
                    boolean _ = results.get(results.size() - MAX_IN_FLIGHT).get();
                }
                boolean yields = site.hasClients();
                if (yields) {
                    Thread.sleep(PAUSE_FOR_CLIENTS);
                }
                var event = new FunctionEvent("Batch", batch.epochMillis(), batch.bucket(), key(object),
                        object.generation().version().value(), object.generation().length(), 0);
                results.add(threads.submit(() -> delivery.deliver(event)));
                if (yields) {
                    last = key(object);
                    break;
                }
            }
            long succeeded = 0;
            for (Future<Boolean> result : results) {
                succeeded += result.get() ? 1 : 0;
            }
            return batch.at(new Batch.Checkpoint(last, before.succeeded() + succeeded,
                    before.failed() + results.size() - succeeded));
        } finally {
            threads.shutdownNow();
            threads.close();
        }
    }

    private List<Candidate> page(Batch batch, String after) throws ObjectStoreException {
        var container = new ContainerRef(batch.container());
        return objects.container(container).isEmpty()
                ? List.of()
                : objects.page(container,
                        new Candidates.CandidateFilter.Matching(new Predicate.KeyStartsWith(batch.prefix()),
                                Instant.EPOCH),
                        Optional.of(after).filter(key -> !key.isEmpty()).map(ObjectKey::new), PAGE_SIZE);
    }

    /** Leaves out objects newer than the batch: the estimate lacks them, and they may be the function's own output. */
    private static List<Candidate> matching(Batch batch, TriggerFilter filter, List<Candidate> page) {
        var bucket = new ContainerName(batch.bucket());
        return page.stream().filter(object -> key(object).startsWith(batch.prefix())
                && object.created().toEpochMilli() <= batch.epochMillis() && filter.matches(bucket, object)).toList();
    }

    private static String key(Candidate object) {
        return object.generation().key().value();
    }
}
