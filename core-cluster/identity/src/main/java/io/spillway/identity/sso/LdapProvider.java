package io.spillway.identity.sso;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPConnectionOptions;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPURL;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchResultEntry;
import com.unboundid.ldap.sdk.SearchScope;
import com.unboundid.ldap.sdk.extensions.StartTLSExtendedRequest;
import com.unboundid.util.ssl.HostNameSSLSocketVerifier;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.IamException.Code;
import io.spillway.cluster.api.text.SmallFile;
/**
 * An LDAP directory: finds a user and the user's groups with the service account, and checks the password by binding.
 */
public final class LdapProvider {
    private static final int TIMEOUT_MILLIS = (int) SsoSettings.TIMEOUT.toMillis();
    private static final int MAX_FAILURES = 5;
    private static final int MAX_FAILURES_OF_CLIENT = 30;
    private static final int MAX_CONNECTIONS = 16;
    private static final int MAX_NAME = 256;
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(dn|user)}");

    private final SsoSettings.Ldap settings;
    private final SSLContext tls;
    private final ProviderFailures providerFailures;
    private final Semaphore connections = new Semaphore(MAX_CONNECTIONS);
    /** Failed logins are counted by DN, since a directory accepts many spellings of a name. */
    private final Cache<String, AtomicInteger> attempts = Caffeine.newBuilder().maximumSize(10_000)
            .expireAfterWrite(Duration.ofMinutes(1)).build();

    private final Cache<String, AtomicInteger> clients = Caffeine.newBuilder().maximumSize(10_000)
            .expireAfterWrite(Duration.ofMinutes(1)).build();

    LdapProvider(SsoSettings.Ldap settings, SSLContext tls, InstantSource clock) {
        this.settings = settings;
        this.tls = tls;
        this.providerFailures = new ProviderFailures(settings.url(), clock);
    }

    /** Also limits failures by address, against a client that tries one password on many users. */
    public ExternalUser authenticateFrom(String client, String name, String password) throws IamException {
        AtomicInteger failed = clients.get(client, _ -> new AtomicInteger());
        if (failed.get() >= MAX_FAILURES_OF_CLIENT) {
            throw new IamException(Code.UNAVAILABLE,
                    "Too many logins from this address have failed; try again in a minute.");
        }
        try {
            return authenticate(name, password);
        } catch (IamException e) {
            failed.addAndGet(e.code() == Code.ACCESS_DENIED ? 1 : 0);
            throw e;
        }
    }

    public ExternalUser authenticate(String name, String password) throws IamException {
        // A bind without a password is anonymous, and succeeds (RFC 4513, section 5.1.2).
        if (name.isBlank() || name.length() > MAX_NAME || password.isEmpty()) {
            throw refused();
        }
        if (!connections.tryAcquire()) {
            throw new IamException(Code.UNAVAILABLE, "Too many logins are in progress; try again.");
        }
        try (LDAPConnection connection = connect()) {
            if (!isLdaps() && settings.startTls()) {
                startTls(connection);
            }
            bindService(connection);
            List<SearchResultEntry> found = connection
                    .search(settings.userBase(), SearchScope.SUB,
                            Filter.createEqualityFilter(settings.userAttribute(), name), settings.userAttribute())
                    .getSearchEntries();
            if (found == null || found.size() != 1) {
                throw refused();
            }
            String dn = found.getFirst().getDN();
            // Policies see the directory's spelling of the name, not the typed one.
            String user = found.getFirst().getAttributeValue(settings.userAttribute());
            if (user == null) {
                throw new IOException("the service account cannot read " + settings.userAttribute() + " of " + dn);
            }
            bindUser(connection, dn, password);
            bindService(connection);
            return new ExternalUser("ldap:" + user, "ldap-provider/default", "ldap",
                    Map.of("username", List.of(user), "user", List.of(dn)), groups(connection, dn, user));
        } catch (LDAPException | IOException e) {
            throw providerFailures.of(e);
        } finally {
            connections.release();
        }
    }

    /**
     * Binds as the service account and reads both search bases. Failures name their cause, so this is for operators
     * only.
     */
    public void testConnection() throws IOException {
        try (LDAPConnection connection = connect()) {
            if (!isLdaps() && settings.startTls()) {
                startTls(connection);
            }
            bindService(connection);
            for (String base : List.of(settings.userBase(), settings.groupBase())) {
                if (connection.getEntry(base) == null) {
                    throw new IOException(base + " cannot be read; check ldap.user-base and ldap.group-base");
                }
            }
        } catch (LDAPException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private boolean isLdaps() {
        return "ldaps".equals(settings.url().getScheme());
    }

    private LDAPConnection connect() throws LDAPException {
        var options = new LDAPConnectionOptions();
        options.setConnectTimeoutMillis(TIMEOUT_MILLIS);
        options.setResponseTimeoutMillis(TIMEOUT_MILLIS);
        options.setUseSynchronousMode(true);
        options.setSSLSocketVerifier(new HostNameSSLSocketVerifier(true));
        var url = new LDAPURL(settings.url().toString());
        return new LDAPConnection(isLdaps() ? tls.getSocketFactory() : SocketFactory.getDefault(), options,
                Objects.requireNonNull(url.getHost()), url.getPort());
    }

    private void startTls(LDAPConnection connection) throws LDAPException {
        var result = connection.processExtendedOperation(new StartTLSExtendedRequest(tls));
        if (!result.getResultCode().equals(ResultCode.SUCCESS)) {
            throw new LDAPException(result);
        }
    }

    private void bindService(LDAPConnection connection) throws LDAPException, IOException {
        if (settings.passwordFile().isPresent()) {
            connection.bind(settings.bindDn(), SmallFile.readString(settings.passwordFile().get()).strip());
        }
    }

    private void bindUser(LDAPConnection connection, String dn, String password) throws LDAPException, IamException {
        AtomicInteger failed = attempts.get(dn, _ -> new AtomicInteger());
        // One bind of a user at a time, so that parallel guesses all count and parallel logins all pass.
        synchronized (failed) {
            if (failed.get() >= MAX_FAILURES) {
                throw refused();
            }
            try {
                connection.bind(dn, password);
            } catch (LDAPException e) {
                if (e.getResultCode().equals(ResultCode.INVALID_CREDENTIALS)) {
                    failed.incrementAndGet();
                    throw refused();
                }
                throw e;
            }
            failed.set(0);
        }
    }

    private List<String> groups(LDAPConnection connection, String dn, String user) throws LDAPException {
        String filter = PLACEHOLDER.matcher(settings.groupFilter()).replaceAll(
                match -> Matcher.quoteReplacement(Filter.encodeValue(match.group().equals("{dn}") ? dn : user)));
        return Objects
                .requireNonNull(
                        connection.search(settings.groupBase(), SearchScope.SUB, filter, "cn").getSearchEntries())
                .stream().flatMap(group -> Stream.ofNullable(group.getAttributeValue("cn"))).toList();
    }

    /** Returns the same error for an unknown user, a wrong password and a blocked user. */
    private static IamException refused() {
        return new IamException(Code.ACCESS_DENIED,
                "The user name or password is wrong. After " + MAX_FAILURES + " failures, wait a minute.");
    }
}
