package io.spillway.appliance.configuration;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.identity.sso.SsoSettings;
/** The keys of single sign-on. Secrets stand in files, because viewers can read the configuration. */
final class SsoKeys {
    private static final ValueType<String> TEXT = new ValueType<>("text", text -> text);
    private static final ValueType<Optional<URI>> URL = ValueType.optional(new ValueType<>("URL", URI::create));

    private static final Key<Optional<URI>> ISSUER = singleValueKey("oidc.issuer", URL, "",
            "The OpenID Connect provider, exactly as the claim iss of its tokens names it.");
    private static final Key<String> CLIENT_ID = singleValueKey("oidc.client-id", TEXT, "",
            "Spillway's client ID at the provider.");
    private static final Key<Optional<Path>> CLIENT_SECRET = singleValueKey("oidc.client-secret-file", ValueType.FILE,
            "",
            "The file with the client secret; unset for a public client.");
    private static final Key<Optional<URI>> REDIRECT = singleValueKey("oidc.redirect-url", URL, "",
            "The dashboard's URL followed by /login/oidc/callback. If unset, the provider serves only STS.");
    private static final Key<String> AUDIENCES = list("oidc.audiences",
            "Token audiences that STS accepts besides the client ID.");
    private static final Key<String> SCOPES = singleValueKey("oidc.scopes", TEXT, "openid profile email",
            "The scopes that a dashboard login requests. Some providers also need groups.");
    private static final Key<String> GROUPS_CLAIM = singleValueKey("oidc.groups-claim", TEXT, "groups",
            "The token claim that lists a user's groups or roles; a nested one as a path, such as realm_access.roles.");
    private static final Key<Optional<URI>> LDAP_URL = singleValueKey("ldap.url", URL, "",
            "The LDAP server, as ldaps://HOST or ldap://HOST, with an optional port.");
    private static final Key<Boolean> START_TLS = singleValueKey("ldap.start-tls", ValueType.YES_OR_NO, "yes",
            "Whether ldap:// requires StartTLS. Without it, passwords travel in plain text.");
    private static final Key<String> BIND_DN = singleValueKey("ldap.bind-dn", TEXT, "",
            "The service account that searches for users and groups; anonymous if unset.");
    private static final Key<Optional<Path>> BIND_PASSWORD = singleValueKey("ldap.bind-password-file", ValueType.FILE,
            "",
            "The file with the service account's password.");
    private static final Key<String> USER_BASE = singleValueKey("ldap.user-base", TEXT, "",
            "The DN under which users are searched.");
    private static final Key<String> USER_ATTRIBUTE = singleValueKey("ldap.user-attribute", TEXT, "uid",
            "The attribute with the login name; sAMAccountName in Active Directory.");
    private static final Key<String> GROUP_BASE = singleValueKey("ldap.group-base", TEXT, "",
            "The DN under which groups are searched. A group's name is its cn.");
    private static final Key<String> GROUP_FILTER = singleValueKey("ldap.group-filter", TEXT, "(member={dn})",
            "Finds a user's groups; {dn} stands for the user's DN and {user} for the login name.");
    private static final Key<Optional<Path>> CA_FILE = singleValueKey("sso.ca-file", ValueType.FILE, "",
            "PEM certificates to trust for identity providers, instead of Java's trust store.");
    private static final Key<String> OPERATORS = list("sso.operators",
            "Provider groups that get the dashboard role operator.");
    private static final Key<String> AUTHORS = list("sso.authors",
            "Provider groups that get the dashboard role author.");
    private static final Key<String> VIEWERS = list("sso.viewers",
            "Provider groups that get the dashboard role viewer.");
    private static final Key<Duration> SESSION_DURATION = singleValueKey("sso.session", ValueType.DURATION, "8h",
            "How long a dashboard login through a provider lasts. Groups are read only at login.");

    static final List<Key<?>> ALL = List.of(ISSUER, CLIENT_ID, CLIENT_SECRET, REDIRECT, AUDIENCES, SCOPES, GROUPS_CLAIM,
            LDAP_URL, START_TLS, BIND_DN, BIND_PASSWORD, USER_BASE, USER_ATTRIBUTE, GROUP_BASE, GROUP_FILTER, CA_FILE,
            OPERATORS, AUTHORS, VIEWERS, SESSION_DURATION);

    private SsoKeys() {}

    static SsoSettings read(Settings settings) throws ConfigurationException {
        SequencedMap<String, List<String>> groups = new LinkedHashMap<>();
        groups.put("operator", settings.list(OPERATORS));
        groups.put("author", settings.list(AUTHORS));
        groups.put("viewer", settings.list(VIEWERS));
        return new SsoSettings(readOidcSettings(settings), readLdapSettings(settings), settings.get(CA_FILE), groups,
                settings.get(SESSION_DURATION));
    }

    private static Optional<SsoSettings.Oidc> readOidcSettings(Settings settings) throws ConfigurationException {
        Optional<URI> issuer = settings.get(ISSUER);
        return issuer.isEmpty()
                ? Optional.empty()
                : Optional.of(new SsoSettings.Oidc(issuer.get(), settings.get(CLIENT_ID), settings.get(CLIENT_SECRET),
                        settings.get(REDIRECT), settings.list(AUDIENCES), settings.get(SCOPES),
                        settings.get(GROUPS_CLAIM)));
    }

    private static Optional<SsoSettings.Ldap> readLdapSettings(Settings settings) throws ConfigurationException {
        Optional<URI> url = settings.get(LDAP_URL);
        return url.isEmpty()
                ? Optional.empty()
                : Optional.of(new SsoSettings.Ldap(url.get(), settings.get(START_TLS), settings.get(BIND_DN),
                        settings.get(BIND_PASSWORD), settings.get(USER_BASE), settings.get(USER_ATTRIBUTE),
                        settings.get(GROUP_BASE), settings.get(GROUP_FILTER)));
    }

    private static <T> Key<T> singleValueKey(String name, ValueType<T> type, String fallback, String meaning) {
        return new Key<>(name, Key.Shape.SINGLE, type, fallback, meaning);
    }

    private static Key<String> list(String name, String meaning) {
        return new Key<>(name, Key.Shape.LIST, ValueType.textMatching("name", ".+", "write a name"), "", meaning);
    }
}
