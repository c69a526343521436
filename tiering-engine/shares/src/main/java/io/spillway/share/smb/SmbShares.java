package io.spillway.share.smb;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.format.FormatLevels;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferException.Refused;
import io.spillway.transfer.TransferException.Unreachable;
import io.spillway.transfer.TransferRequest.Folder;
import org.jspecify.annotations.Nullable;

/**
 * Opens the folders on SMB servers that jobs name, with credentials that are sealed in the directory. Credentials hold
 * for one namespace, and for the folder with which they were given and all below it. Thread-safe.
 */
public final class SmbShares {
    /** Credentials that nothing uses yet may belong to a plan that an operator is about to repeat. */
    private static final Duration UNUSED_LIFETIME = Duration.ofHours(1);
    /** Jobs retry much sooner, which would make the server lock the account. */
    private static final Duration LOGIN_PAUSE = Duration.ofMinutes(30);
    private static final RowCodec<Stored> ROWS = RowLayout.SHARE_CREDENTIALS.ofFields(
            (_, row) -> new Stored(
                    new SmbCredentials(row.text("username"), row.text("password"), row.text("domain")),
                    Instant.parse(row.text("saved"))),
            stored -> List.of(stored.saved, stored.credentials.domain(), stored.credentials.username(),
                    stored.credentials.password()));

    private final TypedTable<Stored> rows;
    private final FormatLevels levels;
    private final InstantSource clock;
    /** The last refused login of each row. */
    private final Map<String, RefusedLogin> refusals = new ConcurrentHashMap<>();

    private record Stored(SmbCredentials credentials, Instant saved) {}

    private record RefusedLogin(Stored stored, Instant at, String message) {}

    /** A folder that a job or a schedule names. It need not be on an SMB server. */
    public record Use(NamespaceName namespace, String folder) {}

    /** @param stateStore must seal the secret kinds */
    public SmbShares(StateStore stateStore, FormatLevels levels, InstantSource clock) {
        this.rows = ROWS.in(stateStore);
        this.levels = levels;
        this.clock = clock;
    }

    /** Returns whether a request names an SMB server, and refuses credentials for any other folder. */
    public static boolean isNamed(String folder, @Nullable Map<String, String> credentials) throws Refused {
        if (!SmbAddress.isAddress(folder) && credentials != null && !credentials.isEmpty()) {
            throw new Refused("credentials are for an address that begins with smb://; leave them out for a folder");
        }
        return SmbAddress.isAddress(folder);
    }

    /**
     * Checks that the leader can open the folder of a request. Credentials are stored once they have worked.
     *
     * @param credentials the fields of {@link SmbCredentials#of}; null to use the stored ones
     */
    public Folder admit(NamespaceName namespace, String text, @Nullable Map<String, String> credentials)
            throws Refused, ObjectStoreException {
        levels.require(FormatFeature.SMB_SHARES, "an smb:// address");
        SmbAddress address = SmbAddress.parse(text);
        try {
            if (credentials == null || credentials.isEmpty()) {
                open(namespace, text).close();
            } else {
                SmbCredentials given = SmbCredentials.of(credentials);
                SmbTree.connect(address, given).close();
                synchronized (this) {
                    rows.put(idOf(namespace, address.toString()), new Stored(given, clock.instant()));
                }
            }
        } catch (IOException e) {
            throw new Refused(SmbTree.describeFailure(address, e));
        } catch (TransferException e) {
            throw new Refused(String.valueOf(e.getMessage()));
        }
        return new Folder(address.toString(), 0, /* granted= */ false);
    }

    /** Connects to a folder. Missing or wrong credentials make it unreachable, so that a job waits for new ones. */
    public SmbTree open(NamespaceName namespace, String text) throws TransferException {
        SmbAddress address = SmbAddress.parse(text);
        String id = findId(namespace, address.toString()).orElse("");
        Stored stored = rows.find(id).orElseThrow(() -> new Unreachable(
                "the appliance has no credentials for " + address + "; give them with --credentials FILE"));
        RefusedLogin refusal = refusals.get(id);
        if (refusal != null && refusal.stored.equals(stored)
                && clock.instant().isBefore(refusal.at.plus(LOGIN_PAUSE))) {
            throw new Unreachable(refusal.message);
        }
        try {
            return SmbTree.connect(address, stored.credentials);
        } catch (IOException e) {
            String message = SmbTree.describeFailure(address, e);
            if (e instanceof SmbConnection.LoginException) {
                refusals.put(id, new RefusedLogin(stored, clock.instant(), message));
            }
            throw new Unreachable(message);
        }
    }

    /** Of the credentials for a folder and for those above it, the newest hold. */
    private Optional<String> findId(NamespaceName namespace, String folder) {
        return IntStream.rangeClosed(0, folder.length()).filter(end -> (folder + "/").charAt(end) == '/')
                .mapToObj(end -> idOf(namespace, folder.substring(0, end)))
                .flatMap(id -> rows.find(id).map(stored -> Map.entry(id, stored.saved)).stream())
                .max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
    }

    private static String idOf(NamespaceName namespace, String folder) {
        return namespace.prefix()
                + HexFormat.of().formatHex(Digests.sha256().digest(folder.getBytes(StandardCharsets.UTF_8)), 0, 16);
    }

    /** Deletes the credentials that none of these folders needs. Only the leader may call it. */
    public synchronized void deleteUnused(Supplier<Stream<Use>> uses) throws ObjectStoreException {
        Map<String, Stored> unused = rows.all();
        unused.values().removeIf(stored -> clock.instant().isBefore(stored.saved.plus(UNUSED_LIFETIME)));
        if (!unused.isEmpty()) {
            uses.get().forEach(use -> findId(use.namespace, use.folder).ifPresent(unused::remove));
        }
        for (String id : unused.keySet()) {
            rows.delete(id);
            refusals.remove(id);
        }
    }
}
