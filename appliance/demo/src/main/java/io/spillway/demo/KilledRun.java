package io.spillway.demo;

import java.time.Duration;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.RunAnswer;
import io.spillway.admin.TransferAnswer.Volume;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.demo.Administration.MoveCount;

/** Starts a policy run, kills the node in the middle of it, restarts it, and verifies that the run was unfinished. */
record KilledRun(Terminal terminal, SingleNode node) {
    private static final Duration POLL = Duration.ofMillis(100);
    /** One second of the rate limit. */
    private static final long BYTES_BEFORE_KILL = 512 << 10;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** @param due what the run will move */
    void perform(Volume due) throws Exception {
        Narration narration = terminal.narration();
        narration.printParagraph("A rate limit keeps the run going long enough to kill it.");
        // The limit on requests also holds back a run that has only a few bytes to move.
        setTargetRateLimit("512KiB/s", "1");
        RunAnswer run = terminal.showAndRead(RunAnswer.class, "policy", "run", DemoPolicy.NAME);
        long moved = awaitProgress(run, Math.clamp(due.bytes() / 2, 1, BYTES_BEFORE_KILL));
        narration.printParagraph("The run has transferred %s of %s.".formatted(new DataSize(moved),
                new DataSize(due.bytes())));
        node.appliance().kill(narration);
        node.start();
        // The limit has survived the restart, so the journal is still close to its state at the kill.
        MoveCount moves = countMoves(run);
        if (moves.released() >= due.objects()) {
            throw new DemoException("the run had finished before the kill, so the demo has not tested a crash");
        }
        narration.printParagraph("The kill interrupted the run: the journal shows %,d of %,d moves unfinished."
                .formatted(due.objects() - moves.released(), due.objects()));
        setTargetRateLimit("none", "none");
    }

    private void setTargetRateLimit(String bandwidth, String calls) throws DemoException {
        terminal.showQuietly("target", "limit", DemoPolicy.TARGET, "--bandwidth", bandwidth, "--calls", calls);
    }

    /** Watches bytes rather than moves, because the journal shows nothing of a pack until it has arrived. */
    private long awaitProgress(RunAnswer run, long bytes) throws Exception {
        Administration administration = node.appliance().administration();
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (administration.movedBytes() < bytes && countMoves(run).moved() == 0) {
            if (System.nanoTime() - deadline > 0) {
                throw new DemoException("the run made no progress within %d minutes; see %s"
                        .formatted(TIMEOUT.toMinutes(), terminal.folder().log()));
            }
            Thread.sleep(POLL);
        }
        return administration.movedBytes();
    }

    private MoveCount countMoves(RunAnswer run) throws UnreachableException, RefusedException {
        return MoveCount.of(node.appliance().administration().refreshRun(run));
    }
}
