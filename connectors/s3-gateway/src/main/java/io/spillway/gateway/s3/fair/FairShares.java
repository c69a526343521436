package io.spillway.gateway.s3.fair;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A semaphore that shares its units fairly between accounts. An account gets another unit while it holds fewer than
 * {@value #SHARE} times the free units. A greedy account thus gets three quarters, the next three quarters of the rest,
 * and so on: the dynamic thresholds of switch buffers (Choudhury and Hahne, 1998). An extra quarter is reserved for
 * accounts that hold very little, so they cannot be starved. The waiting account with the fewest units goes first. Any
 * value with equality can identify an account.
 */
public final class FairShares {
    private static final int SHARE = 3;

    private final ReentrantLock lock = new ReentrantLock();
    private final Map<Object, Integer> held = new HashMap<>();
    /** The waiters in arrival order, at most one per connection. */
    private final Set<Waiting> waiting = new LinkedHashSet<>();
    /** The free units; negative while reserved units are in use. */
    private int free;
    private final int kept;
    private final int least;
    private final int most;

    private static final class Waiting {
        private final Object account;
        private final int units;
        private final Condition called;
        private boolean admitted;

        Waiting(Object account, int units, Condition called) {
            this.account = account;
            this.units = units;
            this.called = called;
        }
    }

    /** @param least the units that each account is guaranteed while the reserve lasts */
    public FairShares(int units, int least) {
        free = units;
        kept = units / 4;
        this.least = least;
        most = Math.ceilDiv(units * SHARE, SHARE + 1);
    }

    /** Returns the maximum units of one account. A larger request times out. */
    public int most() {
        return most;
    }

    /** Acquires all the units or none, and returns false on timeout. Release them with {@link #giveBack}. */
    public boolean take(Object account, int units, Duration patience) throws InterruptedException {
        lock.lock();
        try {
            if (mayTake(account, units)) {
                enter(account, units);
                return true;
            }
            Waiting self = new Waiting(account, units, lock.newCondition());
            waiting.add(self);
            try {
                long left = patience.toNanos();
                while (!self.admitted && left > 0) {
                    left = self.called.awaitNanos(left);
                }
            } catch (InterruptedException e) {
                if (self.admitted) {
                    leave(account, units);
                }
                throw e;
            } finally {
                waiting.remove(self);
            }
            return self.admitted;
        } finally {
            lock.unlock();
        }
    }

    public void giveBack(Object account, int units) {
        lock.lock();
        try {
            leave(account, units);
        } finally {
            lock.unlock();
        }
    }

    private int held(Object account) {
        return held.getOrDefault(account, 0);
    }

    /** Applies the threshold to the last requested unit, as if the account already held the others. */
    private boolean mayTake(Object account, int units) {
        int has = held(account) + units - 1;
        int left = free - units + 1;
        return has < SHARE * (long) left || (has < least && left > -kept);
    }

    private void enter(Object account, int units) {
        free -= units;
        held.merge(account, units, Integer::sum);
    }

    private void leave(Object account, int units) {
        free += units;
        held.computeIfPresent(account, (_, count) -> count == units ? null : count - units);
        for (Optional<Waiting> next = next(); next.isPresent(); next = next()) {
            Waiting admitted = next.get();
            enter(admitted.account, admitted.units);
            admitted.admitted = true;
            waiting.remove(admitted);
            admitted.called.signal();
        }
    }

    private Optional<Waiting> next() {
        Waiting next = null;
        for (Waiting each : waiting) {
            if (mayTake(each.account, each.units) && (next == null || held(each.account) < held(next.account))) {
                next = each;
            }
        }
        return Optional.ofNullable(next);
    }
}
