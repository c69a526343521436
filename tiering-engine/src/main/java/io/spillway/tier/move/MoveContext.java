package io.spillway.tier.move;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;

import io.spillway.cluster.api.transition.Intent;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.pace.ClientsFirst;
import io.spillway.tier.pack.PackContent;

/** What every drive needs. */
public record MoveContext(IntentJournal journal, Packer packer, Attempts attempts, CommitGate gate,
        ClientsFirst clients, MoveSettings settings, Failpoints failpoints, InstantSource time) {
    /** Whole milliseconds, which is what rows keep; a state must be equal to itself after it was stored. */
    Instant now() {
        return time.instant().truncatedTo(ChronoUnit.MILLIS);
    }

    Duration releaseGrace(Intent intent) {
        return gate.isUrgent(intent) ? Duration.ZERO : settings.releaseGrace();
    }

    /** Bytes that are read so that clients do not wait. */
    PackContent gently(PackContent content) {
        return clients.gently(content, settings.longestUpload().dividedBy(4));
    }

    /** When the living bytes leave a pack of which some bytes have died now. */
    public Instant deadUntil() {
        return now().plus(settings.packs().dead());
    }
}
