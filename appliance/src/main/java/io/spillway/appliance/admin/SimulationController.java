package io.spillway.appliance.admin;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.micronaut.core.annotation.Nullable;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.BillAnswer;
import io.spillway.admin.WorkState;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.BillAnswers.Progress;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.policy.bill.Bill;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.policy.bill.BillingTerms.Growth;
import io.spillway.policy.bill.DiskFullForecast;
import io.spillway.tiering.TierException;
import io.spillway.tiering.cost.CostEstimates;
import io.spillway.tiering.cost.price.BillRequest;
import io.spillway.tiering.policy.BackgroundScans.State;

/** Estimates what policies will cost, without changing anything. */
@Controller("/v1")
@ExecuteOn(TaskExecutors.BLOCKING)
public class SimulationController {
    private final CostEstimates costEstimates;

    SimulationController(CostEstimates costEstimates) {
        this.costEstimates = costEstimates;
    }

    /** Starts a cost estimate of a policy over the current objects. */
    @Post("/simulations")
    @Needs(Role.AUTHOR)
    BillAnswer simulate(@Body Question question) throws TierException {
        if (question.text() == null) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, "give the text of a policy");
        }
        return toAnswer(costEstimates.begin(RequestNamespace.current(), question.text(), question.request()));
    }

    /** Returns the progress and result of a cost estimate. */
    @Get("/simulations/{simulation}")
    @Needs(Role.VIEWER)
    BillAnswer look(@PathVariable String simulation) {
        return toAnswer(costEstimates.find(simulation).orElseThrow(() -> new HttpStatusException(HttpStatus.NOT_FOUND,
                "there is no simulation " + simulation + "; the last 16 since the start are known: begin it again")));
    }

    /**
     * What the policies in force will move and cost, if data comes as it did in the last 28 days. A bill older than a
     * quarter of an hour, or a minute below 100,000 objects, is made again in the background.
     */
    @Get("/outlook")
    @Needs(Role.VIEWER)
    BillAnswer outlook() throws TierException {
        CostEstimates.EstimateJob made = costEstimates.outlook();
        if (!(made.state() instanceof State.Done<Bill>(Bill bill))) {
            return toAnswer(made);
        }
        DiskFullForecast room = costEstimates.capacityForecast(made, bill);
        return BillAnswers.of(new Progress(made.id(), WorkState.DONE, null, bill.objects()), bill,
                made.subject().terms(),
                new BillAnswer.Room(room.weeklyIngestBytes(), room.fullWithoutMoves().orElse(null),
                        room.fullWithMoves().orElse(null)));
    }

    private static BillAnswer toAnswer(CostEstimates.EstimateJob made) {
        Bill nothing = Bill.combine(List.of());
        BillingTerms terms = made.subject().terms();
        return switch (made.state()) {
            case State.Done<Bill>(Bill bill) ->
                BillAnswers.of(new Progress(made.id(), WorkState.DONE, null, bill.objects()), bill, terms, null);
            case State.Running<Bill>(long objects, Optional<Bill> estimate) ->
                BillAnswers.of(new Progress(made.id(), WorkState.RUNNING, null, objects), estimate.orElse(nothing),
                        terms,
                        null);
            case State.Failed<Bill>(String reason) ->
                BillAnswers.of(new Progress(made.id(), WorkState.FAILED, reason, 0), nothing, terms, null);
        };
    }

    /** Discards a cost estimate. */
    @Delete("/simulations/{simulation}")
    @Needs(Role.AUTHOR)
    void forget(@PathVariable String simulation) {
        costEstimates.cancel(simulation);
    }

    /**
     * The {@code text} of a policy, and what is supposed. {@code targets} have places such as aws:us-east-1:GLACIER_IR
     * by name; {@code staying} is such a place or an amount for a TiB and a month. {@code readRate} and {@code growth}
     * are parts of 1 a month; {@code until} is when the objects are deleted; {@code prices} the text of a price book;
     * {@code speed} the bytes a second that moves may take.
     */
    @Serdeable
    record Question(@Nullable String text, @Nullable Map<String, String> targets, @Nullable String staying,
            @Nullable Double readRate, @Nullable Double growth, @Nullable String until, @Nullable String prices,
            @Nullable Double speed) {
        private static final int MAX_TARGETS = 100;

        BillRequest request() {
            if (targets != null && targets.size() > MAX_TARGETS) {
                throw new HttpStatusException(HttpStatus.BAD_REQUEST, "give at most " + MAX_TARGETS + " targets");
            }
            double more = validateFraction("growth", growth);
            Map<String, String> places = new HashMap<>();
            if (targets != null) {
                targets.forEach((name, place) -> places.put(RequestNamespace.qualify(name), place));
            }
            return new BillRequest(places, Optional.ofNullable(staying), validateFraction("readRate",
                    readRate), more == 0 ? new Growth.None() : new Growth.Monthly(more), Parameter.parseInstant(until),
                    Optional.ofNullable(prices), speed == null ? 0 : Math.max(0, speed));
        }

        private static double validateFraction(String name, @Nullable Double value) {
            if (value != null && !(value >= 0 && value <= 10)) {
                throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                        "\"" + name + "\" is " + value + "; write a fraction, as in 0.05 for 5 %");
            }
            return value == null ? 0 : value;
        }
    }
}
