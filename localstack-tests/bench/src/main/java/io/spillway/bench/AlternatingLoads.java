package io.spillway.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.spillway.bench.Measurement.Figure;

/** Alternates two loads, so that background noise affects both equally. */
record AlternatingLoads(Side baseline, Side other) {
    /** One of the two loads. Its operation numbers continue across iterations. */
    record Side(Load load, Load.Clients clients) {
        private Measurement runNext(List<Measurement> turns) throws IOException, InterruptedException {
            return load.run(clients.from(turns.stream().mapToLong(turn -> turn.operations() + turn.errors()).sum()));
        }
    }

    /** Runs both loads and reports their median ratio, which one noisy iteration cannot skew. */
    void run(int turns, Report report) throws IOException, InterruptedException {
        List<Measurement> ofUsual = new ArrayList<>();
        List<Measurement> ofOther = new ArrayList<>();
        for (int turn = 0; turn < turns; turn++) {
            // One load's deferred work slows the next, so the order alternates too.
            if (turn % 2 == 0) {
                ofUsual.add(baseline.runNext(ofUsual));
                ofOther.add(other.runNext(ofOther));
            } else {
                ofOther.add(other.runNext(ofOther));
                ofUsual.add(baseline.runNext(ofUsual));
            }
        }
        report.add(ofUsual.stream().reduce(Measurement::plus).orElseThrow());
        report.add(ofOther.stream().reduce(Measurement::plus).orElseThrow());
        double[] ratios = new double[turns];
        for (int turn = 0; turn < turns; turn++) {
            ratios[turn] = ofUsual.get(turn).perSecond() / ofOther.get(turn).perSecond();
        }
        Arrays.sort(ratios);
        report.add(new Figure(
                "time of \"%s\" beside \"%s\"".formatted(other.load().what(), baseline.load().what()), "x",
                (ratios[(turns - 1) / 2] + ratios[turns / 2]) / 2));
    }
}
