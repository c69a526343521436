package io.spillway.identity.sso;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.IamException.Code;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.text.PrintableWriter;
import io.spillway.cluster.directory.SealedSecret;
import io.spillway.keys.MasterKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configured identity providers, and the admin tokens of people who logged in through them. Providers are first
 * contacted by a login, so a node starts without them. A token is sealed with the master key, so the leader accepts
 * what a follower issued.
 */
public final class SingleSignOn {
    private static final Logger LOG = LoggerFactory.getLogger(SingleSignOn.class);
    /** Entra ID sends at most this many groups. */
    private static final int LOGGED_GROUPS = 200;
    private static final String PREFIX = "sso.";
    private static final String PURPOSE = "a dashboard login";

    private final SsoSettings settings;
    private final MasterKey master;
    private final InstantSource clock;
    private final Optional<OidcProvider> oidc;
    private final Optional<LdapProvider> ldap;

    /** Whom an admin token stands for. */
    public record Login(String name, String role, Instant issued) {}

    /** @throws IOException if a file that the settings name cannot be used */
    public SingleSignOn(SsoSettings settings, MasterKey master, InstantSource clock) throws IOException {
        this.settings = settings;
        this.master = master;
        this.clock = clock;
        try {
            oidc = settings.oidc().isEmpty()
                    ? Optional.empty()
                    : Optional.of(new OidcProvider(settings.oidc().get(), settings.tls(), clock));
            ldap = settings.ldap().isEmpty()
                    ? Optional.empty()
                    : Optional.of(new LdapProvider(settings.ldap().get(), settings.tls(), clock));
        } catch (IOException | GeneralSecurityException e) {
            throw new IOException(
                    "sso.ca-file must name a readable file of PEM certificates: " + FileErrors.describe(e),
                    e);
        }
    }

    public SsoSettings settings() {
        return settings;
    }

    public OidcProvider oidc() throws IamException {
        return oidc.orElseThrow(() -> unset("oidc.issuer"));
    }

    public LdapProvider ldap() throws IamException {
        return ldap.orElseThrow(() -> unset("ldap.url"));
    }

    /** An admin token with the strongest role that one of the user's groups has. */
    public Secret adminToken(ExternalUser user) throws IamException {
        String role = settings.groupsByRole().entrySet().stream()
                .filter(entry -> !Collections.disjoint(entry.getValue(), user.groups())).map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow(() -> withoutRole(user));
        SealedSecret sealed = master.seal(new Secret(clock.instant() + " " + role + " " + user.name()), PURPOSE);
        return new Secret(PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(sealed.bytes()));
    }

    private static IamException withoutRole(ExternalUser user) {
        LOG.info("{} has no role; the provider sent {} groups: {}", PrintableWriter.line(user.name()),
                user.groups().size(),
                user.groups().stream().limit(LOGGED_GROUPS).map(PrintableWriter::line).toList());
        return new IamException(Code.ACCESS_DENIED, "No group of " + user.name()
                + " has a role here. Ask an operator to add one to sso.viewers, sso.authors or sso.operators; the"
                + " node's log lists your groups.");
    }

    /** Empty if the token is not from {@link #adminToken}, has expired, or predates a rotation of the master key. */
    public Optional<Login> find(String token) {
        if (!token.startsWith(PREFIX) || oidc.isEmpty() && ldap.isEmpty()) {
            return Optional.empty();
        }
        try {
            String[] words = master
                    .open(new SealedSecret(Base64.getUrlDecoder().decode(token.substring(PREFIX.length()))), PURPOSE)
                    .reveal().split(" ", 3);
            return Optional.of(new Login(words[2], words[1], Instant.parse(words[0])))
                    .filter(login -> clock.instant().isBefore(login.issued().plus(settings.session())));
        } catch (IllegalArgumentException | IllegalStateException | IndexOutOfBoundsException _) {
            return Optional.empty();
        }
    }

    private static IamException unset(String setting) {
        return new IamException(Code.INVALID_IDENTITY,
                "No such identity provider is configured; the operator names it with " + setting + ".");
    }
}
