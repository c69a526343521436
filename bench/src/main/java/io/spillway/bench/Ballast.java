package io.spillway.bench;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A Java agent that keeps 4 GiB of small objects alive. It replaces up to 64 MiB a second, so the old generation needs collecting. */
public final class Ballast {
    /** Rows of 1 MiB: each object takes 128 bytes with its header. */
    private static final byte[][][] LIVE = new byte[4096][8192][112];

    private Ballast() {}

    public static void premain(String arguments) {
        Thread.ofPlatform().daemon().name("ballast").start(() -> {
            for (int row = 0;; row = (row + 61) % LIVE.length) {
                LIVE[row] = new byte[LIVE[row].length][LIVE[row][0].length];
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1) / 64);
            }
        });
    }
}
