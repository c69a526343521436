package io.spillway.dashboard;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/**
 * Holds the login sessions and the one-time startup link in memory, so a restart logs everybody out. A session has only
 * its token's permissions, and none once the token is deleted.
 */
@Singleton
public final class Sessions {
    static final int MAX_SESSIONS = 200;
    /** This limit keeps one user from evicting the sessions of others. */
    static final int MAX_SESSIONS_PER_USER = 10;
    static final Duration IDLE_TIMEOUT = Duration.ofHours(8);
    static final Duration LINK_LIFETIME = Duration.ofMinutes(15);
    private static final int RANDOM_BYTES = 32;

    private final Clock clock;
    private final SecureRandom random = new SecureRandom();
    /** The sessions, least recently used first. */
    private final Map<String, SessionEntry> openSessions = new LinkedHashMap<>();
    private @Nullable LoginLink loginLink;

    Sessions(Clock clock) {
        this.clock = clock;
    }

    /**
     * A login session.
     *
     * @param id the cookie's value
     * @param csrfToken the CSRF token that each change must carry
     */
    record Session(String id, String csrfToken, String token, String user, String role) {
        static final String TENANT = "tenant";

        boolean isTenant() {
            return role.equals(TENANT);
        }

        @Override
        public String toString() {
            return "session of " + user;
        }
    }

    private record SessionEntry(Session session, String owner, Instant seen) {}

    private record LoginLink(String randomCode, String token, Instant end) {}

    Session open(String token, String user, String role) {
        return open(token, user, role, user);
    }

    /** @param owner a tenant's account. At the limit, the owner with the most sessions loses one. */
    synchronized Session open(String token, String user, String role, String owner) {
        Session session = new Session(randomCode(), randomCode(), token, user, role);
        List<String> own = openSessions.values().stream().map(SessionEntry::session)
                .filter(one -> one.user().equals(user))
                .map(Session::id).toList();
        if (own.size() >= MAX_SESSIONS_PER_USER) {
            openSessions.remove(own.getFirst());
        }
        openSessions.put(session.id(), new SessionEntry(session, owner, clock.instant()));
        // Tenants and administrators are counted apart, so that tenants cannot log an administrator out.
        List<SessionEntry> peers = openSessions.values().stream()
                .filter(one -> one.session().isTenant() == session.isTenant())
                .toList();
        if (peers.size() > MAX_SESSIONS) {
            Map<String, Long> held = peers.stream().collect(Collectors.groupingBy(SessionEntry::owner,
                    Collectors.counting()));
            long most = Collections.max(held.values());
            peers.stream().filter(one -> held.getOrDefault(one.owner(), 0L) == most).findFirst()
                    .ifPresent(idlest -> openSessions.remove(idlest.session().id()));
        }
        return session;
    }

    /**
     * Returns the session unless it has expired.
     *
     * @param userInitiated true for a user's action, which extends the session, and false for an automatic refresh
     */
    synchronized Optional<Session> find(String id, boolean userInitiated) {
        SessionEntry known = openSessions.get(id);
        if (known == null) {
            return Optional.empty();
        }
        if (known.seen().plus(IDLE_TIMEOUT).isBefore(clock.instant())) {
            openSessions.remove(id);
            return Optional.empty();
        }
        if (userInitiated) {
            openSessions.remove(id);
            openSessions.put(id, new SessionEntry(known.session(), known.owner(), clock.instant()));
        }
        return Optional.of(known.session());
    }

    synchronized void close(String id) {
        openSessions.remove(id);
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
