package io.spillway.policy.forecast;

import java.time.Duration;
import java.util.List;

import io.spillway.policy.forecast.TrafficLog.Purpose;

/** The health checks, listings, audits and recovery tests of one target in a replay. */
record AuditModel(SimulatedScheduler agenda, TrafficLog log, Conditions.Upkeep settings, PackModel packs,
        BackupModel backups, Destination target) {
    static final int PAGE_SIZE = 1000;
    private static final Duration DAY = Duration.ofDays(1);
    private static final double MAX_LISTINGS_PER_DAY = 144;
    /** An audit reserves this many requests for a listing besides its pages, and for verifying a pack. */
    private static final int REQUESTS_PER_LISTING = 5;
    private static final int REQUESTS_PER_VERIFICATION = 3;
    private static final double SAMPLE_BYTES = 256 << 10;
    /** A recovery test reads at most this many versions, and about this many bytes with each request. */
    private static final double MAX_TESTED_VERSIONS = 50_000;
    private static final double TEST_READ_BYTES = 4 << 20;

    void start() {
        recordDailyTraffic();
        agenda.scheduleEvery(DAY, _ -> recordDailyTraffic());
        agenda.scheduleEvery(settings.auditEvery(), this::audit);
        settings.testEvery().ifPresent(every -> agenda.scheduleEvery(every, this::testRecovery));
    }

    /** A recovery test reads the backups, and then packs as far as its budget goes. Archives are not read. */
    private void testRecovery(double times) {
        Traffic restore = backups.readingNewest(target.name());
        double restored = Math.min(restore.egress(), (double) settings.testBytes());
        List<PackModel.Pack> all = target.isArchive() ? List.of() : packs.livePacksIn(target.name()).toList();
        double bytes = all.stream().mapToDouble(pack -> pack.bytes).sum();
        double share = Math.min(1, Math.min((settings.testBytes() - restored) / Math.max(1, bytes),
                MAX_TESTED_VERSIONS / Math.max(1, all.stream().mapToDouble(pack -> pack.versions).sum())));
        log.add(target.name(), Purpose.AUDITS, agenda.now(), Traffic.metadataRequests(4, 1)
                .plus(Traffic.reading(restore.reads(), restored))
                .plus(Traffic.reading(share * (2 * all.stream().mapToDouble(pack -> pack.count).sum()
                        + bytes / TEST_READ_BYTES), share * bytes))
                .times(times));
    }

    /** A protecting target is checked hourly: its owner, and listings of open uploads, backups, settings and keys. */
    void startBackupChecks() {
        Traffic daily = Traffic
                .metadataRequests((settings.heartbeat().isPresent() ? 5 : 4) + Math.floorDiv(backups.files(),
                        PAGE_SIZE), 1)
                .times((double) DAY.dividedBy(settings.checkEvery()));
        log.add(target.name(), Purpose.AUDITS, agenda.now(), daily);
        agenda.scheduleEvery(DAY, _ -> log.add(target.name(), Purpose.AUDITS, agenda.now(), daily));
    }

    /** The rounds of idle buckets list the timeline once in each interval, unless the health checks do so anyway. */
    void startTimelineChecks(Duration every) {
        if (settings.heartbeat().isPresent() && every.compareTo(settings.watchEvery()) < 0) {
            Traffic daily = Traffic.metadataRequests(DAY.dividedBy(every), 0);
            log.add(target.name(), Purpose.AUDITS, agenda.now(), daily);
            agenda.scheduleEvery(DAY, _ -> log.add(target.name(), Purpose.AUDITS, agenda.now(), daily));
        }
    }

    private void recordDailyTraffic() {
        double pages = pages();
        double listings = Math.min(listingsADay(pages), settings.auditRequests() / days() / (REQUESTS_PER_LISTING
                + pages));
        log.add(target.name(), Purpose.AUDITS, agenda.now(),
                Traffic.metadataRequests(2 + pages, 1 + Traffic.READS_PER_INSPECTION).times(listings)
                        .plus(Traffic.metadataRequests(0, (double) DAY.toSeconds() / settings.watchEvery()
                                .toSeconds())));
        settings.heartbeat().ifPresent(heartbeat -> {
            // Each health check and each listing also lists the timeline, and a heartbeat is an upload and a listing.
            log.add(target.name(), Purpose.AUDITS, agenda.now(),
                    Traffic.metadataRequests(listings + DAY.dividedBy(settings.watchEvery()), 0));
            log.add(target.name(), Purpose.BACKUPS, agenda.now(),
                    Traffic.uploading(1, 0, 0).plus(Traffic.metadataRequests(1, 0)).times(DAY.dividedBy(heartbeat)));
        });
    }

    private double pages() {
        return Math.floor(packs.livePacksIn(target.name()).mapToDouble(pack -> pack.count).sum() / PAGE_SIZE);
    }

    private double days() {
        return (double) settings.auditEvery().toMillis() / DAY.toMillis();
    }

    /** Listings take a quarter of the budget, and come at least daily. */
    private double listingsADay(double pages) {
        return Math.clamp(settings.auditRequests() / 4.0 / (REQUESTS_PER_LISTING + pages) / days(), 1,
                MAX_LISTINGS_PER_DAY);
    }

    /**
     * Reads whole packs as far as the budget goes, and samples the others and those of the last day. Archives are not
     * read.
     */
    private void audit(double times) {
        // An audit reads the backups too.
        log.add(target.name(), Purpose.AUDITS, agenda.now(),
                Traffic.metadataRequests(4, 1).plus(backups.readingNewest(target.name())).times(times));
        List<PackModel.Pack> all = packs.livePacksIn(target.name()).toList();
        double pages = pages();
        double left = settings.auditRequests()
                - Math.min(listingsADay(pages) * days() * (REQUESTS_PER_LISTING + pages),
                        settings.auditRequests() / 2.0);
        double verified = Math.min(1, left / REQUESTS_PER_VERIFICATION / all.stream().mapToDouble(pack -> pack.count)
                .sum());
        double affordable = Math.min(1,
                settings.auditBytes() / (verified * all.stream().mapToDouble(pack -> pack.bytes).sum()));
        Traffic sum = Traffic.NONE;
        for (PackModel.Pack pack : all) {
            double whole = pack.stored.plus(DAY).isAfter(agenda.now()) ? 0 : affordable;
            sum = sum.plus(target.isArchive()
                    ? Traffic.reading(pack.count, 0)
                    : Traffic.reading(pack.count * (2 + whole),
                            whole * pack.bytes
                                    + (1 - whole) * pack.count * Math.min(SAMPLE_BYTES, pack.bytes / pack.versions)));
        }
        log.add(target.name(), Purpose.AUDITS, agenda.now(),
                Traffic.reading(sum.reads() * verified,
                        Math.min((double) settings.auditBytes(), sum.egress() * verified)).times(times));
    }
}
