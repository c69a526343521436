package io.spillway.share.putback;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

import io.spillway.cluster.api.object.LedgerEntry;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.share.free.ShareLedger;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.TransferRequest.Option;
import io.spillway.transfer.bucket.VersionScan;

/** Lists what a put-back has to account for, from the ledger: all of a share, or one file or folder in it. */
final class FreedListing {
    private final ShareLedger ledger;
    private final TransferRequest request;
    private final String path;
    private final Predicate<String> isCreatedFolder;
    private final Deque<VersionScan> scans = new ArrayDeque<>();

    /** @param versions those to write */
    record Page(List<ObjectStat> versions, List<Transfer.Skipped> skipped) {}

    /**
     * @param after the last name that is done; empty for the beginning
     * @param isCreatedFolder tells the folders that this job has created, whose own objects complete them
     */
    FreedListing(ShareLedger ledger, TransferRequest request, String after, Predicate<String> isCreatedFolder) {
        this.ledger = ledger;
        this.request = request;
        this.path = request.putBackPath().orElseThrow();
        this.isCreatedFolder = isCreatedFolder;
        String folder = path.isEmpty() ? "" : path + "/";
        boolean oneFolder = request.has(Option.ONE_FOLDER);
        if (!path.isEmpty() && after.isEmpty()) {
            scans.add(ledger.scanFile(path, oneFolder ? ledger::isSurelyFreed : this::isWanted));
        }
        scans.add(oneFolder ? ledger.scanFolder(folder, after) : ledger.scanBelow(folder, after, this::isWanted));
    }

    /** Without a ledger, any missing file may have been freed. */
    private boolean takesAll() {
        return request.has(Option.ALL_FILES) || !ledger.isKept();
    }

    private boolean isWanted(VersionListing.Version version) {
        String name = ledger.nameOf(version.stat());
        return ShareLedger.entryOf(version.stat()).isPresent()
                || version.latest() && (takesAll() || name.endsWith("/") && isCreatedFolder.test(name));
    }

    boolean hasNext() {
        scans.removeIf(scan -> !scan.hasNext());
        return !scans.isEmpty();
    }

    Page nextPage() throws ObjectStoreException {
        List<VersionListing.Version> chosen = new ArrayList<>();
        List<Transfer.Skipped> skipped = new ArrayList<>();
        for (List<VersionListing.Version> versions : scans.element().nextPage()) {
            List<VersionListing.Version> freed = versions.stream()
                    .filter(version -> ShareLedger.entryOf(version.stat()).isPresent()).toList();
            if (freed.isEmpty()) {
                chosen.add(versions.getFirst());
            }
            boolean found = false;
            for (VersionListing.Version version : freed) {
                Optional<Transfer.Skipped> reason = findReasonToSkip(version, found);
                reason.ifPresentOrElse(skipped::add, () -> chosen.add(version));
                found |= reason.isEmpty();
            }
        }
        return new Page(ledger.load(chosen), skipped);
    }

    private Optional<Transfer.Skipped> findReasonToSkip(VersionListing.Version version, boolean hasNewer) {
        LedgerEntry entry = ShareLedger.entryOf(version.stat()).orElseThrow();
        String name = ledger.nameOf(version.stat());
        if (!ledger.isFromHere(version.stat()) && !request.has(Option.ELSEWHERE)) {
            return Optional.of(new Transfer.Skipped(name, Kind.OTHER_SHARE, entry.placeOf(version.key())));
        }
        if (entry.doubtful() && !takesAll() && !name.equals(path)) {
            return Optional.of(new Transfer.Skipped(name, Kind.DOUBTFUL, ""));
        }
        return hasNewer
                ? Optional.of(new Transfer.Skipped(name, Kind.FREED_EARLIER, "version " + version.id()))
                : Optional.empty();
    }
}
