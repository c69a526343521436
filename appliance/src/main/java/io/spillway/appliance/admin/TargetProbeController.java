package io.spillway.appliance.admin;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.ProbeAnswer;
import io.spillway.admin.ProbeAnswer.Ability;
import io.spillway.admin.ProbeAnswer.Finding;
import io.spillway.admin.ProbeAnswer.Step;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cloud.api.probe.ProbeReport;
import io.spillway.cloud.api.probe.ProbeStep;
import io.spillway.cloud.api.probe.TargetProbe;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.TierException;
import io.spillway.tiering.targets.LineSpeeds;
import io.spillway.tiering.targets.admin.TargetAdministration;
import io.spillway.tiering.targets.admin.TargetAdministration.TargetDescription;
import io.spillway.tiering.targets.admin.TargetProbes;
import io.spillway.tiering.targets.admin.TargetProbes.Probe;
import org.jspecify.annotations.Nullable;

/** Whether targets can be used. */
@Controller("/v1")
@ExecuteOn(TaskExecutors.BLOCKING)
class TargetProbeController {
    private final TargetAdministration targets;
    private final LineSpeeds lines;
    private final TargetProbes probes;

    TargetProbeController(LineSpeeds lines, TargetAdministration targets, TieringEngine engine) {
        this.lines = lines;
        this.targets = targets;
        this.probes = new TargetProbes(targets, engine.targetChecks(), lines);
    }

    /**
     * Begins to put, read, list and delete an object of the probe's own in a target, and to ask what it can do. A full
     * probe makes every call that the appliance ever makes.
     */
    @Post("/target-probes")
    @Needs(Role.OPERATOR)
    ProbeAnswer begin(@Body NewProbe probe) throws TierException, ObjectStoreException {
        String name = RequestNamespace.qualify(probe.name() == null ? "" : probe.name());
        TargetProbe.Depth depth = Boolean.TRUE.equals(probe.full()) ? TargetProbe.Depth.FULL : TargetProbe.Depth.BASIC;
        return toAnswer(
                Boolean.TRUE.equals(probe.line()) ? probes.beginWithLine(name, depth) : probes.begin(name, depth));
    }

    /**
     * Which target is to be probed, whether in {@code full}, and whether to measure the {@code line} with up to 256 MiB
     * each way.
     */
    @Serdeable
    record NewProbe(@Nullable String name, @Nullable Boolean full, @Nullable Boolean line) {}

    /** Returns a recent probe's completed steps, and its report once it has finished. */
    @Get("/target-probes/{id}")
    @Needs(Role.VIEWER)
    ProbeAnswer find(@PathVariable String id) throws TierException {
        return toAnswer(probes.find(id).orElseThrow(() -> new HttpStatusException(HttpStatus.NOT_FOUND,
                "no probe " + id + " is known; begin another one")));
    }

    private ProbeAnswer toAnswer(Probe probe) throws TierException {
        UnaryOperator<String> safe = targets.find(probe.target()).map(target -> Redaction.of(target.record()))
                .orElse(UnaryOperator.identity());
        List<Step> steps = probe.steps().stream().map(step -> toAnswer(step, safe)).toList();
        if (!probe.report().isDone()) {
            return new ProbeAnswer(probe.id(), probe.target(), false, "", false, steps, List.of(), List.of(), null,
                    null);
        }
        ProbeReport report = reportOf(probe);
        return new ProbeAnswer(probe.id(), probe.target(), true,
                targets.find(probe.target()).map(TargetDescription::owner).orElse(""), report.usable(),
                report.steps().stream().map(step -> toAnswer(step, safe)).toList(),
                report.abilities().stream().map(ability -> new Ability(ability.name(), ability.value())).toList(),
                report.findings().stream()
                        .map(finding -> new Finding(finding.severity().name(), safe.apply(finding.what()),
                                finding.remedy()))
                        .toList(),
                report.left().map(safe).orElse(null), lines.find(probe.target()).map(LineAnswers::of).orElse(null));
    }

    private static ProbeReport reportOf(Probe probe) throws TierException {
        try {
            return probe.report().join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof TierException gone) {
                throw gone;
            }
            throw e;
        }
    }

    private static Step toAnswer(ProbeStep step, UnaryOperator<String> safe) {
        String words = step.action().words();
        long took = step.took().toMillis();
        return switch (step.outcome()) {
            case ProbeStep.Done(String shown) -> new Step(words, "done", shown, null, took);
            case ProbeStep.Failed(String problem, String remedy) ->
                new Step(words, "failed", safe.apply(problem), remedy, took);
            case ProbeStep.Skipped(String reason) -> new Step(words, "skipped", safe.apply(reason), null, took);
        };
    }

    /** Services repeat key ids, and sometimes more, in their errors, and a report is meant to be passed on. */
    private static final class Redaction {
        /** A shorter value would be found inside ordinary words. */
        private static final int MIN_SECRET_LENGTH = 6;
        /** Matches the key ID of credentials that the AWS SDK found by itself. */
        private static final String AWS_KEY_ID = "A[KS]IA[A-Z0-9]{16}";
        private static final String MARK = "[redacted]";

        private Redaction() {}

        static UnaryOperator<String> of(TargetRecord target) {
            List<String> secrets = target.credentials().entrySet().stream()
                    .filter(one -> !one.getKey().equals("region"))
                    .map(one -> one.getValue().reveal()).filter(secret -> secret.length() >= MIN_SECRET_LENGTH)
                    .sorted(Comparator.comparingInt(String::length).reversed()).toList();
            return text -> secrets.stream().reduce(text, (rest, secret) -> rest.replace(secret, MARK))
                    .replaceAll(AWS_KEY_ID, MARK);
        }
    }
}
