package io.spillway.tier.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.ContainerBackups.InlineObjects;
import io.spillway.cluster.api.transition.ContainerBackups.Recorded;

/** The encryption key and inline objects that a bucket's backup should have. A chain that differs is not continued. */
public record BackupContent(Optional<EncryptionKey> key, InlineObjects inline) {
    /**
     * Full backups repeat at this interval, because an increment does not add the bytes of an object whose hold has
     * ended by time or tag.
     */
    private static final Duration HOLD_REFRESH_INTERVAL = Duration.ofDays(7);

    @FunctionalInterface
    public interface InlineRule {
        InlineObjects of(Candidates.ContainerEntry bucket, boolean encrypted) throws ObjectStoreException;
    }

    ContainerBackups.Chain chain(List<Long> marks) {
        return new ContainerBackups.Chain(marks, key.map(EncryptionKey::id), inline.label());
    }

    boolean matches(Recorded backup) {
        return backup.chain().equals(Optional.of(chain(backup.marks())));
    }

    boolean matchesInlineObjects(Recorded backup) {
        return backup.chain().flatMap(ContainerBackups.Chain::inline).equals(inline.label());
    }

    /**
     * Whether a full backup is due although nothing has changed. A base keeps the bytes of objects that its increments
     * delete.
     */
    boolean requiresFullBackup(List<StoredBackups.Entry> chain, Instant now, Instant horizon) {
        if (chain.getLast().name().isMisdated(now)) {
            return true;
        }
        Instant base = chain.getFirst().name().createdAt();
        return switch (inline) {
            case InlineObjects.None _ -> false;
            case InlineObjects.All _ -> chain.size() > 1 && base.isBefore(horizon);
            case InlineObjects.Unheld _ -> base.plus(HOLD_REFRESH_INTERVAL).isBefore(now);
        };
    }
}
