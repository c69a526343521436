package io.spillway.tier.plan;

import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.policy.Budget;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.policy.due.Outlook.Due;
import io.spillway.policy.evaluation.Evaluator;
import io.spillway.policy.evaluation.Verdict;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.forecast.BudgetUse;

/** The conditions of a planned policy's next run: the pool's usage and the remaining budget. */
public final class NextRun {
    private final Source source;
    private Optional<BillingTerms> terms = Optional.empty();
    private Optional<Paused> paused = Optional.empty();

    /** Supplies the conditions once and lazily, because evaluating a capacity rule reads all buckets. */
    public interface Source {
        BillingTerms terms() throws ObjectStoreException;
    }

    private record Paused(ContainerName bucket, ObjectKey key, Pass pass) {}

    public NextRun(Source source) {
        this.source = source;
    }

    public synchronized BillingTerms terms() throws ObjectStoreException {
        if (terms.isEmpty()) {
            terms = Optional.of(source.terms());
        }
        return terms.get();
    }

    Pass begin(Budget budget) throws ObjectStoreException {
        return new Pass(terms(), new BudgetUse(budget, terms().conditions().spent(), terms().from()));
    }

    /** Keeps a pass at the end of a page, so that the next page need not walk there again. */
    synchronized void pause(ContainerName bucket, ObjectKey key, Pass pass) {
        paused = Optional.of(new Paused(bucket, key, pass));
    }

    synchronized Optional<Pass> resume(ContainerName bucket, ObjectKey key) {
        Optional<Pass> pass = paused.filter(at -> at.bucket.equals(bucket) && at.key.equals(key)).map(Paused::pass);
        paused = Optional.empty();
        return pass;
    }

    /** One walk over the versions, in the order of a run. For one thread. */
    record Pass(BillingTerms terms, BudgetUse budget) {
        /** The capacity rule that decides over a version in this run, if one does. */
        Optional<Due> capacityAction(Facts facts) {
            return terms.conditions().pressed()
                    .filter(policy -> policy.rules().stream().anyMatch(rule -> rule.pressure() != null))
                    .flatMap(policy -> Evaluator.evaluate(new PolicyVersion(policy, 0), facts,
                            terms.from()) instanceof Verdict.Apply verdict
                            && freesCapacity(verdict.rule())
                                    ? Optional.of(new Due(terms.from(), verdict.rule(), verdict.then()))
                                    : Optional.empty());
        }

        /** Takes a move that is due now from the budget. If it does not fit, returns until when it waits at least. */
        Optional<Instant> chargeOrDefer(Due due, Candidate version) {
            return due.then() instanceof Action.Tier tier && !due.at().isAfter(terms.from())
                    ? Optional.of(budget.reserve(terms.destination(tier.target()), version.generation().length(), 1,
                            freesCapacity(due.rule()), terms.from())).filter(grant -> grant.count() == 0)
                            .map(BudgetUse.Grant::retry)
                    : Optional.empty();
        }

        private boolean freesCapacity(String name) {
            return terms.conditions().pressed().stream().flatMap(policy -> policy.rules().stream())
                    .anyMatch(rule -> rule.name().equals(name) && rule.pressure() != null);
        }
    }
}
