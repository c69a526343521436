package io.spillway.appliance.job;

import java.util.List;

import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.Shell;
import io.spillway.functions.trigger.ActiveFunction;
import io.spillway.functions.trigger.Batch;
import io.spillway.functions.trigger.FunctionTriggers;
import jakarta.inject.Singleton;

/** Batches of functions. */
@Singleton
record BatchSource(FunctionTriggers triggers) implements JobSource {
    @Override
    public List<String> kinds() {
        return List.of("batch");
    }

    @Override
    public List<JobView> list(NamespaceName namespace) {
        return triggers.all().stream().filter(function -> namespace.contains(function.id().account()))
                .flatMap(function -> function.batches().list().stream().map(batch -> toJobView(function, batch)))
                .toList();
    }

    private static JobView toJobView(ActiveFunction function, Batch batch) {
        Batch.Checkpoint at = batch.checkpoint();
        return JobView.of(function.batches(), batch, batch.id(), "batch",
                function.id().name() + " on " + Shell.quote(batch.bucket() + "/" + batch.prefix()))
                .withProgress(at.succeeded(), "object")
                .of(batch.total().objects())
                .withScope(batch.total().objects() > 0, "no object has this prefix and passes the filter")
                .addFailures(at.failed(), "objects that became dead letters");
    }

    @Override
    public List<JobView> listUnreadableJobs() {
        return triggers.all().stream()
                .flatMap(function -> JobView.forUnreadableRows(function.batches(), "batch").stream())
                .toList();
    }
}
