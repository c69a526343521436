package io.spillway.appliance.admin.browser;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.exceptions.HttpStatusException;
import io.spillway.cluster.api.name.AccountName;

/** Limits concurrent scans or ZIP downloads: two for administrators, and some for tenants of different accounts. */
final class ScanSlots {
    private static final int MAX_CONCURRENT_SCANS = 2;

    private final List<Optional<AccountName>> runningScans = new ArrayList<>();
    private final String kind;
    private final int tenants;

    ScanSlots(String kind, int tenants) {
        this.tenants = tenants;
        this.kind = kind;
    }

    /** @param tenant empty for an administrator */
    synchronized void acquire(Optional<AccountName> tenant) {
        if (tenant.isPresent() && runningScans.contains(tenant)) {
            throw new HttpStatusException(HttpStatus.TOO_MANY_REQUESTS,
                    "another " + kind + " of this account is running; try again shortly");
        }
        if (runningScans.stream().filter(other -> other.isPresent() == tenant.isPresent())
                .count() >= (tenant.isPresent() ? tenants : MAX_CONCURRENT_SCANS)) {
            throw new HttpStatusException(HttpStatus.TOO_MANY_REQUESTS,
                    "this " + kind + " must wait for others; try again shortly");
        }
        runningScans.add(tenant);
    }

    synchronized void release(Optional<AccountName> tenant) {
        runningScans.remove(tenant);
    }
}
