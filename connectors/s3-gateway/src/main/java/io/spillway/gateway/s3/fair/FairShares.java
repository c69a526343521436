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
    private final Map<Object, Integer> unitsByAccount = new HashMap<>();
    /** The waiters in arrival order, at most one per connection. */
    private final Set<Waiter> waiting = new LinkedHashSet<>();
    /** The free units; negative while reserved units are in use. */
    private int freeUnits;
    private final int reservedUnits;
    private final int minPerAccount;
    private final int maxPerAccount;

    private static final class Waiter {
        private final Object account;
        private final int units;
        private final Condition wakeUp;
        private boolean admitted;

        Waiter(Object account, int units, Condition wakeUp) {
            this.account = account;
            this.units = units;
            this.wakeUp = wakeUp;
        }
    }

    /** @param minPerAccount the units that each account is guaranteed while the reserve lasts */
    public FairShares(int units, int minPerAccount) {
        freeUnits = units;
        reservedUnits = units / 4;
        this.minPerAccount = minPerAccount;
        maxPerAccount = Math.ceilDiv(units * SHARE, SHARE + 1);
    }

    /** Returns the maximum units of one account. A larger request times out. */
    public int maxPerAccount() {
        return maxPerAccount;
    }

    /** Acquires all the units or none, and returns false on timeout. Release them with {@link #release}. */
    public boolean tryAcquire(Object account, int units, Duration timeout) throws InterruptedException {
        lock.lock();
        try {
            if (canAcquire(account, units)) {
                grantUnits(account, units);
                return true;
            }
            Waiter self = new Waiter(account, units, lock.newCondition());
            waiting.add(self);
            try {
                long left = timeout.toNanos();
                while (!self.admitted && left > 0) {
                    left = self.wakeUp.awaitNanos(left);
                }
            } catch (InterruptedException e) {
                if (self.admitted) {
                    releaseAndAdmitWaiters(account, units);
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

    public void release(Object account, int units) {
        lock.lock();
        try {
            releaseAndAdmitWaiters(account, units);
        } finally {
            lock.unlock();
        }
    }

    private int unitsHeldBy(Object account) {
        return unitsByAccount.getOrDefault(account, 0);
    }

    /** Applies the threshold to the last requested unit, as if the account already held the others. */
    private boolean canAcquire(Object account, int units) {
        int has = unitsHeldBy(account) + units - 1;
        int left = freeUnits - units + 1;
        return has < SHARE * (long) left || (has < minPerAccount && left > -reservedUnits);
    }

    private void grantUnits(Object account, int units) {
        freeUnits -= units;
        unitsByAccount.merge(account, units, Integer::sum);
    }

    private void releaseAndAdmitWaiters(Object account, int units) {
        freeUnits += units;
        unitsByAccount.computeIfPresent(account, (_, count) -> count == units ? null : count - units);
        for (Optional<Waiter> next = nextEligibleWaiter(); next.isPresent(); next = nextEligibleWaiter()) {
            Waiter admitted = next.get();
            grantUnits(admitted.account, admitted.units);
            admitted.admitted = true;
            waiting.remove(admitted);
            admitted.wakeUp.signal();
        }
    }

    private Optional<Waiter> nextEligibleWaiter() {
        Waiter next = null;
        for (Waiter each : waiting) {
            if (canAcquire(each.account, each.units)
                    && (next == null || unitsHeldBy(each.account) < unitsHeldBy(next.account))) {
                next = each;
            }
        }
        return Optional.ofNullable(next);
    }
}
