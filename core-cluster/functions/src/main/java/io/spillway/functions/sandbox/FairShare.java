package io.spillway.functions.sandbox;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.spillway.cluster.api.name.AccountName;
/** Permits of which one account holds or queues for only a share, so that accounts take turns. */
public final class FairShare {
    private final Semaphore all;
    private final LoadingCache<AccountName, Semaphore> accounts;

    public interface Permit extends AutoCloseable {
        @Override
        void close();
    }

    public FairShare(int permits, int share) {
        all = new Semaphore(permits, true);
        accounts = Caffeine.newBuilder().weakValues().executor(Runnable::run).build(_ -> new Semaphore(share, true));
    }

    /** Defers the invocation with {@code reason} if no permit comes in time. */
    public Permit acquire(AccountName account, Duration wait, String reason) throws InterruptedException {
        Semaphore own = accounts.get(account);
        if (!own.tryAcquire(wait.toNanos(), TimeUnit.NANOSECONDS)) {
            throw Abort.deferred(reason);
        }
        try {
            if (!all.tryAcquire(wait.toNanos(), TimeUnit.NANOSECONDS)) {
                throw Abort.deferred(reason);
            }
        } catch (InterruptedException | Abort e) {
            own.release();
            throw e;
        }
        return () -> {
            all.release();
            own.release();
        };
    }
}
