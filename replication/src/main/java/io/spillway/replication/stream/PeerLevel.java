package io.spillway.replication.stream;

import java.io.IOException;
import java.util.Optional;

import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.registry.SyncRecord;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.site.SiteContext;

/**
 * The peer's format level. Only heartbeats pass between the sites until the peer has shown that it is at
 * {@link FormatLevel#OLDEST_RUNNING} or above. Heartbeats reveal its upgrade, and they carry the epoch, so a former
 * primary steps down after a forced promotion whatever its level.
 */
public final class PeerLevel {
    private static final int OLDEST = FormatLevel.OLDEST_RUNNING.number();
    /** The flag is stored, so that a restart or a change of leader refuses no request before the next heartbeat. */
    private static final String SUPPORTED_ROW = "peer-level-" + OLDEST;
    /** The release of format 23 reports no level. */
    private static final int UNREPORTED = 23;
    private static final String NO_HEARTBEAT_MESSAGE = "the sites have not exchanged a heartbeat yet; see: spillway"
            + " site status";
    /** The peer shows this reason to its own operator. */
    private static final String REFUSAL = "this site is below format level " + OLDEST + ", and the other site's release"
            + " replicates from level " + OLDEST + ": install that release here; replication then resumes by itself";

    private final SyncRecord record;
    private volatile boolean supported;
    private volatile int reported = OLDEST;
    private volatile Optional<String> problem = Optional.empty();

    public PeerLevel(SiteContext site) {
        this.record = new SyncRecord(site.directory(), site.namespace());
        this.supported = record.has(SUPPORTED_ROW);
    }

    /** Returns a link that learns the level from the peer's responses, and sends an older peer only heartbeats. */
    public Link guard(Link link) {
        return request -> {
            if (!supported && !(request instanceof Message.Heartbeat)) {
                throw new IOException(problem.orElse(NO_HEARTBEAT_MESSAGE));
            }
            Message.Response response = link.send(request);
            if (response instanceof Message.SiteState state) {
                int level = levelOf(state);
                update(level >= OLDEST, "at format level " + level);
                reported = level;
            }
            return response;
        };
    }

    /** Learns the level from the peer's heartbeats, and returns why any other request of the peer must be refused. */
    public Optional<String> screen(Message.SiteRequest request) throws IOException {
        if (request instanceof Message.Heartbeat beat) {
            // A heartbeat names no level, but it has timeline marks exactly if its sender is at level 26 or above.
            update(beat.marks().isPresent(), "below format level " + OLDEST);
            return Optional.empty();
        }
        return supported ? Optional.empty() : Optional.of(problem.isPresent() ? REFUSAL : NO_HEARTBEAT_MESSAGE);
    }

    private synchronized void update(boolean isSupported, String level) throws IOException {
        if (supported != isSupported) {
            try {
                record.setFlag(SUPPORTED_ROW, isSupported);
            } catch (ObjectStoreException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
        supported = isSupported;
        problem = isSupported
                ? Optional.empty()
                : Optional.of(describe(level) + "; replication then resumes by itself");
    }

    private static int levelOf(Message.SiteState state) {
        return state.level().orElse(UNREPORTED);
    }

    private static String describe(String level) {
        return "the other site is " + level + ", and this release replicates from level " + OLDEST
                + ": install this release there";
    }

    /** Returns the cause and the remedy, if the last heartbeat has shown that the peer's level is too low. */
    public Optional<String> problem() {
        return problem;
    }

    /** Fails with the {@link #problem}, if there is one. */
    public void requireNoProblem() throws IOException {
        Optional<String> known = problem;
        if (known.isPresent()) {
            throw new IOException(known.get());
        }
    }

    /** Refuses a new secondary whose level is too low. That site has already stored its half of the pairing. */
    public static void requirePairable(Message.SiteState secondary) throws IOException {
        if (levelOf(secondary) < OLDEST) {
            throw new IOException(describe("at format level " + levelOf(secondary))
                    + ", undo its half of the pairing there with spillway site remove, and pair the sites again");
        }
    }

    boolean has(FormatFeature feature) {
        return reported >= feature.level().number();
    }

    /** Returns the level that the peer has last reported, which a later release may have introduced. */
    int number() {
        return reported;
    }
}
