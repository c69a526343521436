package io.spillway.cluster.directory.raft;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
/** Decides how much of the log stays for members that lack it. Used by one thread at a time. */
final class LogRetention {
    private final ReplicatedLogSettings settings;
    private final LongSupplier monotonicClock;
    private final Map<String, Progress> progressByMember = new HashMap<>();

    private record Progress(long commit, long at) {}

    LogRetention(ReplicatedLogSettings settings, LongSupplier monotonicClock) {
        this.settings = settings;
        this.monotonicClock = monotonicClock;
    }

    /**
     * Returns the last entry that may be purged.
     *
     * @param bytes that the log has now
     * @param mayGrow whether disk and heap allow more than {@link ReplicatedLogSettings#keptForOthers}
     */
    long maxPurgeableIndex(long durable, List<Peer> peers, long bytes, boolean mayGrow) {
        long now = monotonicClock.getAsLong();
        progressByMember.keySet().retainAll(peers.stream().map(Peer::name).toList());
        long upTo = durable;
        for (Peer peer : peers) {
            Progress last = progressByMember.merge(peer.name(), new Progress(peer.commit(), now),
                    (known, fresh) -> fresh.commit > known.commit ? fresh : known);
            boolean advances = now - last.at < settings.keptFor().toNanos();
            if (bytes <= settings.keptForOthers() || advances && mayGrow) {
                upTo = Math.min(upTo, peer.commit());
            }
        }
        return upTo;
    }
}
