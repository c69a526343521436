package io.spillway.dashboard;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/**
 * Holds the login sessions and the one-time startup link in memory. A session has only its token's permissions, and none
 * once the token is deleted.
 *
 * <p>
 * The nodes of a cluster exchange {@link Snapshot}s, in any order: the latest use of a session counts, and an end is
 * final. No lookup waits for another node, so the dashboard needs no quorum. A node that is cut off cannot hear of
 * an end, so it accepts its earlier sessions only for {@link #CUT_OFF_GRACE}.
 */
@Singleton
public final class Sessions {
    static final int MAX_SESSIONS = 200;
    /** This limit keeps one user from evicting the sessions of others. */
    static final int MAX_SESSIONS_PER_USER = 10;
    static final Duration IDLE_TIMEOUT = Duration.ofHours(8);
    /** Long enough for an open page to report the outage, and for the other nodes to restart. */
    static final Duration CUT_OFF_GRACE = Duration.ofMinutes(5);
    static final Duration LINK_LIFETIME = Duration.ofMinutes(15);
    /** An end must be remembered until every node has heard of it. This many take about a megabyte. */
    private static final int MAX_ENDED = 10_000;
    private static final int RANDOM_BYTES = 32;
    private static final Comparator<SessionEntry> BY_LAST_USE = Comparator.comparing(SessionEntry::seen);

    private final Clock clock;
    private final SecureRandom random = new SecureRandom();
    /** Among sessions that were last used at the same time, the order decides which is evicted. */
    private final Map<String, SessionEntry> openSessions = new LinkedHashMap<>();
    /** The IDs of the sessions that were closed or evicted, oldest first. */
    private final SequencedSet<String> ended = new LinkedHashSet<>();
    private volatile Consumer<Snapshot> listener = _ -> {};
    private @Nullable LoginLink loginLink;
    /** From this time on, the sessions that were opened before it are refused. */
    private Instant graceEnd = Instant.MAX;

    Sessions(Clock clock) {
        this.clock = clock;
    }

    /**
     * A login session.
     *
     * @param id the cookie's value
     * @param csrfToken the CSRF token that each change must carry
     */
    public record Session(String id, String csrfToken, String token, String user, String role) {
        static final String TENANT = "tenant";

        boolean isTenant() {
            return role.equals(TENANT);
        }

        @Override
        public String toString() {
            return "session of " + user;
        }
    }

    /** @param owner a tenant's account, or else the user. At the limit, the owner with the most sessions loses one. */
    public record SessionEntry(Session session, String owner, Instant opened, Instant seen) {}

    /**
     * What one node tells another. It contains tokens, so it must never be logged or stored.
     *
     * @param open all sessions of the sender
     * @param ended the IDs of ended sessions that the receiver may still hold
     */
    public record Snapshot(List<SessionEntry> open, List<String> ended) {}

    private record LoginLink(String randomCode, String token, Instant end) {}

    Session open(String token, String user, String role) {
        return open(token, user, role, user);
    }

    Session open(String token, String user, String role, String owner) {
        return open(new Session(randomCode(), randomCode(), token, user, role), owner);
    }

    /**
     * Opens a session with the CSRF token of one that the same user has used within {@code recently}. The new cookie
     * replaces that of a login in another tab, whose page must keep working.
     */
    Session openBesideOtherTabs(String token, String user, String role, Duration recently) {
        String csrfToken = snapshot().open().stream()
                .filter(one -> one.session().user().equals(user) && one.session().role().equals(role)
                        && one.seen().plus(recently).isAfter(clock.instant()))
                .max(BY_LAST_USE).map(one -> one.session().csrfToken()).orElseGet(this::randomCode);
        return open(new Session(randomCode(), csrfToken, token, user, role), user);
    }

    private Session open(Session session, String owner) {
        apply(new Snapshot(List.of(new SessionEntry(session, owner, clock.instant(), clock.instant())), List.of()));
        return session;
    }

    void close(String id) {
        apply(new Snapshot(List.of(), List.of(id)));
    }

    /** The listener may wait for other nodes, so it runs without the lock. */
    private void apply(Snapshot change) {
        listener.accept(new Snapshot(merge(change).open(), change.ended()));
    }

    /** Sets the listener that each login and logout calls before it returns. */
    public void onChange(Consumer<Snapshot> onChange) {
        listener = onChange;
    }

    /** Starts the grace period, unless it has started already. */
    public synchronized void markCutOff() {
        if (graceEnd.equals(Instant.MAX)) {
            graceEnd = clock.instant().plus(CUT_OFF_GRACE);
        }
    }

    /** Records that this node has heard of the ends that it may have missed. */
    public synchronized void markCaughtUp() {
        graceEnd = Instant.MAX;
    }

    public Snapshot snapshot() {
        return merge(new Snapshot(List.of(), List.of()));
    }

    /** Applies another node's snapshot, and returns the one that brings that node up to date. */
    public synchronized Snapshot merge(Snapshot theirs) {
        theirs.ended().forEach(this::end);
        openSessions.values().removeIf(this::isIdle);
        theirs.open().stream().filter(entry -> !isIdle(entry) && !ended.contains(entry.session().id()))
                .forEach(this::add);
        return new Snapshot(List.copyOf(openSessions.values()),
                theirs.open().stream().map(entry -> entry.session().id()).filter(ended::contains).toList());
    }

    private void add(SessionEntry entry) {
        Session session = entry.session();
        boolean isNew = !openSessions.containsKey(session.id());
        openSessions.merge(session.id(), entry, BinaryOperator.maxBy(BY_LAST_USE));
        if (!isNew) {
            return;
        }
        List<SessionEntry> own = openSessions.values().stream()
                .filter(one -> one.session().user().equals(session.user())).toList();
        if (own.size() > MAX_SESSIONS_PER_USER) {
            evictIdlest(own.stream());
        }
        // Tenants and administrators are counted apart, so that tenants cannot log an administrator out.
        List<SessionEntry> peers = openSessions.values().stream()
                .filter(one -> one.session().isTenant() == session.isTenant()).toList();
        if (peers.size() > MAX_SESSIONS) {
            Map<String, Long> held = peers.stream()
                    .collect(Collectors.groupingBy(SessionEntry::owner, Collectors.counting()));
            long most = Collections.max(held.values());
            evictIdlest(peers.stream().filter(one -> held.getOrDefault(one.owner(), 0L) == most));
        }
    }

    private void evictIdlest(Stream<SessionEntry> candidates) {
        candidates.min(BY_LAST_USE).ifPresent(idlest -> end(idlest.session().id()));
    }

    private void end(String id) {
        openSessions.remove(id);
        ended.add(id);
        if (ended.size() > MAX_ENDED) {
            ended.removeFirst();
        }
    }

    private boolean isIdle(SessionEntry entry) {
        return entry.seen().plus(IDLE_TIMEOUT).isBefore(clock.instant());
    }

    /**
     * Returns the session unless it has expired.
     *
     * @param userInitiated true for a user's action, which extends the session, and false for an automatic refresh
     */
    synchronized Optional<Session> find(String id, boolean userInitiated) {
        SessionEntry known = openSessions.get(id);
        if (known == null || isIdle(known)) {
            return Optional.empty();
        }
        if (clock.instant().isAfter(graceEnd) && known.opened().isBefore(graceEnd)) {
            // The user gets the login page, and must not be logged in again when the node is back.
            end(id);
            return Optional.empty();
        }
        if (userInitiated) {
            openSessions.remove(id);
            openSessions.put(id, new SessionEntry(known.session(), known.owner(), known.opened(), clock.instant()));
        }
        return Optional.of(known.session());
    }

    /** Creates a single-use login code for the token's owner, valid for 15 minutes. It replaces the previous code. */
    public synchronized String linkFor(String token) {
        loginLink = new LoginLink(randomCode(), token, clock.instant().plus(LINK_LIFETIME));
        return loginLink.randomCode();
    }

    /** Consumes a one-time code and returns its token. */
    synchronized Optional<String> redeemLoginCode(String code) {
        LoginLink known = loginLink;
        if (known == null || !constantTimeEquals(known.randomCode(), code)) {
            return Optional.empty();
        }
        loginLink = null;
        return clock.instant().isBefore(known.end()) ? Optional.of(known.token()) : Optional.empty();
    }

    static boolean constantTimeEquals(String one, String other) {
        return MessageDigest.isEqual(one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
    }

    String randomCode() {
        byte[] bytes = new byte[RANDOM_BYTES];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
