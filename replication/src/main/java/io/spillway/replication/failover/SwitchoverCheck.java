package io.spillway.replication.failover;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Executor;

import io.spillway.replication.protocol.Message.SwitchoverMode;
import io.spillway.replication.protocol.Message.SwitchoverRequest;
import io.spillway.replication.protocol.Message.SwitchoverVerdict;
import io.spillway.replication.status.VerificationReport;

/** Verifies both sites before a planned switchover, on request. Clients keep writing meanwhile. */
public final class SwitchoverCheck {
    /** Each pass repairs the differences that it finds, and the last pass must find none. */
    private static final int MAX_PASSES = 3;

    private final Verifier verifier;

    private final Executor threads;
    private volatile Optional<SwitchoverVerdict> finding = Optional.empty();

    public interface Verifier {
        VerificationReport run() throws IOException;
    }

    public SwitchoverCheck(Verifier verifier, Executor threads) {
        this.verifier = verifier;

        this.threads = threads;
    }

    /** Returns the result to report to the site that requested the switchover. */
    public Optional<SwitchoverVerdict> finding() {
        return finding;
    }

    /**
     * Returns whether the switchover may proceed. The first call for a request starts its verification.
     *
     * @param reported the result that the peer has received; it needs the report before it becomes primary
     */
    public boolean allows(Optional<SwitchoverRequest> request, Optional<SwitchoverVerdict> reported) {
        if (request.isEmpty()) {
            finding = Optional.empty();
            return false;
        }
        if (request.get().terms() == SwitchoverMode.NOW) {
            return true;
        }
        long number = request.get().number();
        if (finding.filter(known -> known.wish() == number).isEmpty()) {
            finding = Optional.of(SwitchoverVerdict.underWay(number));
            threads.execute(() -> {
                SwitchoverVerdict found = compare(number);
                // A newer request may have replaced this one.
                finding = finding.map(known -> known.wish() == number ? found : known);
            });
        }
        return reported.filter(known -> known.wish() == number).flatMap(SwitchoverVerdict::proof).isPresent();
    }

    /** Refuses a request with the next heartbeat. */
    public void refuse(SwitchoverRequest request, String reason) {
        finding = Optional.of(SwitchoverVerdict.refusal(request.number(), reason));
    }

    private SwitchoverVerdict compare(long number) {
        try {
            VerificationReport report = verifier.run();
            for (int i = 1; i < MAX_PASSES && report.passed() && report.mended() > 0; i++) {
                report = verifier.run();
            }

            if (!report.passed()) {
                return SwitchoverVerdict.refusal(number,
                        "not all objects are fully replicated; spillway site status names them");
            }
            return report.mended() == 0
                    ? new SwitchoverVerdict(number, Optional.of(report), Optional.empty())
                    : SwitchoverVerdict.refusal(number,
                            "the sites differed in every comparison, which indicates a bug; the differences were"
                                    + " repaired, but please report it");
        } catch (IOException e) {
            return SwitchoverVerdict.refusal(number, "the sites could not be compared: " + e.getMessage());
        }
    }
}
