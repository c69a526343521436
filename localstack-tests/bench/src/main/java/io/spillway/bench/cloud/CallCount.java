package io.spillway.bench.cloud;

import java.util.Map;
import java.util.TreeMap;

/** Counts a target's requests, with those for metadata backups kept separate. */
public final class CallCount {
    private final Map<String, Long> uploads = new TreeMap<>();
    private final Map<String, Long> otherRequests = new TreeMap<>();
    private final Map<String, Long> forBackups = new TreeMap<>();

    /**
     * Counts calls.
     *
     * @param operation by the service's own name
     * @param upload whether each sends bytes of an object
     * @param about the key that they name, or its beginning; empty if none
     */
    public void add(String operation, boolean upload, String about, long calls) {
        Map<String, Long> kind = upload ? uploads : otherRequests;
        if (calls > 0) {
            (isBackup(about) ? forBackups : kind).merge(operation, calls, Long::sum);
        }
    }

    static boolean isBackup(String key) {
        return key.contains("/backups");
    }

    /** Calls that sent bytes of objects. */
    public long uploads() {
        return sum(uploads);
    }

    /** Returns the number of requests that are neither uploads nor for backups. */
    public long otherRequests() {
        return sum(otherRequests);
    }

    /** Returns the number of requests for backups. */
    public long forBackups() {
        return sum(forBackups);
    }

    private static long sum(Map<String, Long> calls) {
        return calls.values().stream().mapToLong(Long::longValue).sum();
    }

    @Override
    public String toString() {
        return "uploads " + uploads + ", questions " + otherRequests + ", for backups " + forBackups;
    }
}
