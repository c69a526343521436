package io.spillway.replication.stream;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.cluster.registry.SyncRecord;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.status.Coverage;

/**
 * The secondary's record of the buckets that it does not get. It is stored, because a lost primary cannot repeat its
 * announcement. Without {@link FormatFeature#PEER_RECORDS}, a restart forgets all but the refused buckets.
 */
public final class AnnouncedCoverage {
    private static final String REFUSED_ROW = "refused";
    private static final String COVERAGE_ROW = "coverage";

    /** Five lists of this many names fit in a log entry of the small profile. */
    private static final int MAX_STORED_NAMES = 250;

    private final SiteDirectory directory;
    private final SyncRecord record;
    private volatile Optional<Announced> latest = Optional.empty();

    private record Announced(long epoch, Coverage coverage) {}

    AnnouncedCoverage(SiteDirectory directory, NamespaceName namespace) {
        this.directory = directory;
        this.record = new SyncRecord(directory, namespace);
    }

    public List<String> refused() {
        return latest.map(known -> known.coverage.refused())
                .or(() -> record.find(REFUSED_ROW).map(text -> text.lines().toList())).orElse(List.of());
    }

    /** Returns what the primary has announced in this epoch or a later one. */
    public Optional<Coverage> since(long epoch) {
        return latest.or(() -> record.find(COVERAGE_ROW).map(text -> Cbor.decodeBase64(text, Announced.class)))
                .filter(known -> known.epoch >= epoch).map(Announced::coverage);
    }

    void replace(Message.Accounts accounts, List<String> refused) throws ObjectStoreException {
        Coverage coverage = accounts.coverage().orElseGet(() -> ofEarlierRelease(accounts)).withRefused(refused);
        long epoch = accounts.as().epoch();
        record.put(REFUSED_ROW, refused.isEmpty() ? Optional.empty() : Optional.of(String.join("\n", refused)));
        if (directory.levels().has(FormatFeature.PEER_RECORDS)) {
            record.put(COVERAGE_ROW,
                    Optional.of(Cbor.encodeBase64(new Announced(epoch, coverage.abbreviate(MAX_STORED_NAMES)))));
        }
        latest = Optional.of(new Announced(epoch, coverage));
    }

    /** The release of format 26 tells only how many other buckets it has. */
    private static Coverage ofEarlierRelease(Message.Accounts accounts) {
        return accounts.others().isEmpty()
                ? Coverage.EMPTY
                : new Coverage(List.of("(" + accounts.others().size() + " that spillway site status names there)"),
                        List.of(), List.of(), List.of(), List.of());
    }
}
