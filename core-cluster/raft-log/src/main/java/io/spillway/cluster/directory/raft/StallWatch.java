package io.spillway.cluster.directory.raft;

import java.io.IOException;

import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Notices a member that has entries to write or apply, and gets no further. It counts checks and not time, so that a
 * pause of the whole process is no stall.
 */
final class StallWatch {
    /** This is longer than an election and a new connection take, and leaves time to serve again within 15 s. */
    private static final int STALLED_AFTER_CHECKS = 8;

    /** These are the highest indexes so far, so that the replay of a reopened log does not count as progress. */
    private long written = -1;
    private long applied = -1;
    private long leaderCommit = -1;
    private volatile int checksWithoutWrite;
    private volatile int checksWithoutApply;

    enum Remedy {
        NONE, REOPEN, HAND_OVER
    }

    /** Called once a second, by one thread. A slow applier has no remedy, because it would start over. */
    Remedy check(RaftMember member) throws IOException {
        RaftLog log = member.division().getRaftLog();
        boolean leads = member.division().getInfo().isLeader();
        long heard = member.takeHeardCommit();
        leaderCommit = Math.max(leaderCommit, heard);
        long committed = log.getLastCommittedIndex();
        long nowApplied = member.machine().getLastAppliedTermIndex().getIndex();
        int idle = checksWithoutApply;
        checksWithoutApply = nowApplied > applied || applied >= committed ? 0 : idle + 1;
        applied = Math.max(applied, nowApplied);

        if (committed > written || (leads ? log.getFlushIndex() + 1 >= log.getNextIndex() : written >= leaderCommit)) {
            written = Math.max(written, committed);
            checksWithoutWrite = 0;
            return Remedy.NONE;
        }
        if (!leads && heard < 0) {
            return Remedy.NONE;
        }
        int checks = checksWithoutWrite + 1;
        checksWithoutWrite = checks;
        if (checks % STALLED_AFTER_CHECKS != 0) {
            return Remedy.NONE;
        }
        return leads ? Remedy.HAND_OVER : Remedy.REOPEN;
    }

    boolean isStalled() {
        return Math.max(checksWithoutWrite, checksWithoutApply) >= STALLED_AFTER_CHECKS;
    }
}
