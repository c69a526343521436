package io.spillway.replication.failover;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

import io.spillway.replication.protocol.Message.Finding;
import io.spillway.replication.protocol.Message.Terms;
import io.spillway.replication.protocol.Message.Wish;
import io.spillway.replication.status.MissingBuckets;
import io.spillway.replication.status.VerificationReport;

/** Verifies both sites before a planned switchover, on request. Clients keep writing meanwhile. */
public final class SwitchoverCheck {
    /** What differs is mended, and then nothing may differ any more. */
    private static final int PASSES = 3;

    private final Comparing comparing;
    private final Supplier<MissingBuckets> missing;
    private final Executor threads;
    private volatile Optional<Finding> finding = Optional.empty();

    public interface Comparing {
        VerificationReport run() throws IOException;
    }

    public SwitchoverCheck(Comparing comparing, Supplier<MissingBuckets> missing, Executor threads) {
        this.comparing = comparing;
        this.missing = missing;
        this.threads = threads;
    }

    /** What the site is told that has asked. */
    public Optional<Finding> finding() {
        return finding;
    }

    /**
     * Whether the writes may go over. The first question about a wish begins the comparison that it asks for.
     *
     * @param told what the other site knows: it has to have the proof before it gets the writes
     */
    public boolean allows(Optional<Wish> wish, Optional<Finding> told) {
        if (wish.isEmpty()) {
            finding = Optional.empty();
            return false;
        }
        if (wish.get().terms() == Terms.NOW) {
            return true;
        }
        long number = wish.get().number();
        if (finding.filter(known -> known.wish() == number).isEmpty()) {
            finding = Optional.of(Finding.underWay(number));
            threads.execute(() -> {
                Finding found = compare(number);
                // Somebody may have asked again meanwhile.
                finding = finding.map(known -> known.wish() == number ? found : known);
            });
        }
        return told.filter(known -> known.wish() == number).flatMap(Finding::proof).isPresent();
    }

    private Finding compare(long number) {
        try {
            VerificationReport proof = comparing.run();
            for (int i = 1; i < PASSES && proof.holds() && proof.mended() > 0; i++) {
                proof = comparing.run();
            }
            Optional<String> problem = missing.get().problems().findFirst();
            if (problem.isPresent()) {
                return Finding.refusal(number, problem.get());
            }
            if (!proof.holds()) {
                return Finding.refusal(number, "not all objects are fully replicated; spillway site status names them");
            }
            return proof.mended() == 0
                    ? new Finding(number, Optional.of(proof), Optional.empty())
                    : Finding.refusal(number,
                            "the sites differed in every comparison, which indicates a bug; the differences were"
                                    + " repaired, but please report it");
        } catch (IOException e) {
            return Finding.refusal(number, "the sites could not be compared: " + e.getMessage());
        }
    }
}
