package io.spillway.identity.sso;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.jwk.source.RateLimitReachedException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import com.nimbusds.jwt.proc.ExpiredJWTException;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.IamException.Code;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.text.PrintableWriter;
import io.spillway.cluster.api.text.SmallFile;
import org.jspecify.annotations.Nullable;

/** An OpenID Connect provider: verifies its tokens, and runs the authorization code flow with PKCE. */
public final class OidcProvider {
    private static final int TIMEOUT_MILLIS = (int) SsoSettings.TIMEOUT.toMillis();
    private static final int MAX_RESPONSE = 512 << 10;
    /** Enough for {@code error} and {@code error_description}. */
    private static final int MAX_ERROR = 600;

    private final SsoSettings.Oidc settings;
    private final SSLSocketFactory tls;
    private final InstantSource clock;
    private final ProviderFailures failures;
    private volatile @Nullable Discovery discovery;

    /** @param keys cached, and fetched again at a limited rate when a token names an unknown one */
    private record Discovery(URI authorization, URI token, Optional<URI> userInfo, JWKSource<SecurityContext> keys) {}

    OidcProvider(SsoSettings.Oidc settings, SSLContext tls, InstantSource clock) {
        this.settings = settings;
        this.tls = tls.getSocketFactory();
        this.clock = clock;
        this.failures = new ProviderFailures(settings.issuer(), clock);
    }

    /** Verifies a token that a client presents to STS. */
    public ExternalUser verify(String token) throws IamException {
        List<String> audiences = Stream.concat(Stream.of(settings.clientId()), settings.audiences().stream()).toList();
        return TokenClaims.toUser(verify(token, audiences, new JWTClaimsSet.Builder()), settings, audiences);
    }

    /**
     * Where a browser logs in.
     *
     * @param attempt a random secret that only this browser holds; state, nonce and PKCE verifier derive from it, so
     *     nothing is stored
     */
    public URI loginUrl(String attempt) throws IamException {
        URI endpoint = discover().authorization;
        return URI.create(endpoint + (endpoint.getRawQuery() == null ? "?" : "&")
                + form(Map.of("response_type", "code", "client_id", settings.clientId(), "redirect_uri",
                        settings.redirect().orElseThrow().toString(), "scope", settings.scopes(), "state",
                        hash("state" + attempt), "nonce", hash("nonce" + attempt), "code_challenge",
                        hash(hash("verifier" + attempt)), "code_challenge_method", "S256")));
    }

    /** Redeems the code that the browser brought back. */
    public ExternalUser finishLogin(String attempt, String state, String code) throws IamException {
        if (!hash("state" + attempt).equals(state)) {
            throw new IamException(Code.INVALID_IDENTITY, "This login was not started in this browser. Log in again.");
        }
        try {
            Map<String, Object> tokens = redeem(code, hash("verifier" + attempt));
            List<String> audiences = List.of(settings.clientId());
            JWTClaimsSet claims = verify(field(tokens, "id_token"), audiences,
                    new JWTClaimsSet.Builder().claim("nonce", hash("nonce" + attempt)));
            claims = withAccessToken(withUserInfo(claims, tokens), tokens);
            if (findGroups(claims.getClaims()).isEmpty()
                    && claims.getClaim("_claim_names") instanceof Map<?, ?> links
                    && links.containsKey(settings.groupsClaim())) {
                throw new IamException(Code.ACCESS_DENIED,
                        "You are in more groups than the identity provider puts into a token."
                                + " Ask its administrator to send only the groups that are assigned to this"
                                + " application.");
            }
            return TokenClaims.toUser(claims, settings, audiences);
        } catch (IOException | ParseException e) {
            throw failures.of(e);
        }
    }

    private Map<String, Object> redeem(String code, String verifier) throws IOException, ParseException, IamException {
        Map<String, String> fields = new HashMap<>(Map.of("grant_type", "authorization_code", "code", code,
                "redirect_uri", settings.redirect().orElseThrow().toString(), "code_verifier", verifier));
        Optional<String> authorization = Optional.empty();
        // Okta refuses a client that names itself in both ways.
        if (settings.secretFile().isPresent()) {
            String client = encode(settings.clientId()) + ":"
                    + encode(SmallFile.readString(settings.secretFile().get()).strip());
            authorization = Optional
                    .of("Basic " + Base64.getEncoder().encodeToString(client.getBytes(StandardCharsets.UTF_8)));
        } else {
            fields.put("client_id", settings.clientId());
        }
        return request(discover().token, authorization, Optional.of(form(fields)));
    }

    /**
     * Okta keeps groups and {@code email_verified} out of the ID token. The token's own claims stay, and count alone if
     * UserInfo fails.
     */
    private JWTClaimsSet withUserInfo(JWTClaimsSet token, Map<String, Object> tokens) throws IamException {
        Optional<URI> endpoint = discover().userInfo;
        boolean lacksGroups = findGroups(token.getClaims()).isEmpty();
        boolean lacksEmail = token.getClaim("email_verified") == null;
        var claims = new JWTClaimsSet.Builder(token);
        try {
            if (endpoint.isPresent() && (lacksGroups || lacksEmail)) {
                Map<String, Object> info = request(endpoint.get(),
                        Optional.of("Bearer " + field(tokens, "access_token")), Optional.empty());
                // OpenID Connect Core, section 5.3.2.
                if (!field(info, "sub").equals(token.getSubject())) {
                    throw new IOException("its UserInfo describes another user");
                }
                if (lacksGroups) {
                    claims.claim(settings.groupsClaim(), findGroups(info).orElse(null));
                }
                if (lacksEmail && info.containsKey("email")) {
                    claims.claim("email", info.get("email")).claim("email_verified", info.get("email_verified"));
                }
            }
        } catch (IOException | ParseException e) {
            IamException _ = failures.of(e);
        }
        return claims.build();
    }

    /** Keycloak puts roles only into the access token, unless its mappers are changed. */
    private JWTClaimsSet withAccessToken(JWTClaimsSet token, Map<String, Object> tokens) {
        if (findGroups(token.getClaims()).isPresent() || !(tokens.get("access_token") instanceof String access)) {
            return token;
        }
        try {
            JWTClaimsSet verified = verify(access, List.of(),
                    new JWTClaimsSet.Builder().subject(token.getSubject()).claim("azp", settings.clientId()));
            return new JWTClaimsSet.Builder(token)
                    .claim(settings.groupsClaim(), findGroups(verified.getClaims()).orElse(null)).build();
        } catch (IamException _) {
            // The access tokens of most providers are opaque.
            return token;
        }
    }

    private Optional<Object> findGroups(Map<String, Object> claims) {
        return TokenClaims.find(claims, settings.groupsClaim());
    }

    private Map<String, Object> request(URI endpoint, Optional<String> authorization, Optional<String> form)
            throws IOException, ParseException, IamException {
        var connection = (HttpURLConnection) endpoint.toURL().openConnection();
        try {
            if (connection instanceof HttpsURLConnection secure) {
                secure.setSSLSocketFactory(tls);
            }
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            connection.setInstanceFollowRedirects(false);
            connection.setRequestProperty("Accept", "application/json");
            authorization.ifPresent(value -> connection.setRequestProperty("Authorization", value));
            if (form.isPresent()) {
                connection.setDoOutput(true);
                connection.getOutputStream().write(form.get().getBytes(StandardCharsets.UTF_8));
            }
            int status = connection.getResponseCode();
            if (status != HttpURLConnection.HTTP_OK) {
                InputStream body = Objects.requireNonNullElse(connection.getErrorStream(),
                        InputStream.nullInputStream());
                String error = new String(body.readNBytes(MAX_ERROR), StandardCharsets.UTF_8);
                var refusal = new IOException(endpoint + " answered " + status + ": " + PrintableWriter.line(error));
                if (form.isPresent() && error.contains("invalid_grant")) {
                    IamException _ = failures.of(refusal);
                    throw new IamException(Code.INVALID_IDENTITY,
                            "The identity provider refused the login code, which may be used or expired."
                                    + " Log in again.");
                }
                throw refusal;
            }
            return JSONObjectUtils
                    .parse(new String(connection.getInputStream().readNBytes(MAX_RESPONSE), StandardCharsets.UTF_8));
        } finally {
            connection.disconnect();
        }
    }

    /** @param audiences empty to accept any */
    private JWTClaimsSet verify(String token, List<String> audiences, JWTClaimsSet.Builder expected)
            throws IamException {
        try {
            SignedJWT signed = SignedJWT.parse(token);
            var processor = new DefaultJWTProcessor<SecurityContext>();
            processor.setJWSTypeVerifier(
                    new DefaultJOSEObjectTypeVerifier<>(JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), null));
            Set<JWSAlgorithm> algorithms = new HashSet<>(JWSAlgorithm.Family.RSA);
            algorithms.addAll(JWSAlgorithm.Family.EC);
            processor.setJWSKeySelector(new JWSVerificationKeySelector<>(algorithms, discover().keys));
            processor.setJWTClaimsSetVerifier(new DefaultJWTClaimsVerifier<>(
                    audiences.isEmpty() ? null : new HashSet<>(audiences),
                    expected.issuer(settings.issuer().toString()).build(), new HashSet<>(List.of("sub", "exp")), null) {
                @Override
                protected Date currentTime() {
                    return Date.from(clock.instant());
                }
            });
            return processor.process(signed, null);
        } catch (ExpiredJWTException _) {
            throw new IamException(Code.EXPIRED_IDENTITY,
                    "The identity token has expired; get a new one from the provider.");
        } catch (RateLimitReachedException _) {
            throw new IamException(Code.INVALID_IDENTITY,
                    "The key of the identity token is not known; if it is new, try again in 30 seconds.");
        } catch (KeySourceException e) {
            throw failures.of(e);
        } catch (ParseException | BadJOSEException | JOSEException e) {
            throw new IamException(Code.INVALID_IDENTITY, "The identity token is invalid: " + e.getMessage());
        }
    }

    private Discovery discover() throws IamException {
        Discovery known = discovery;
        if (known != null) {
            return known;
        }
        try {
            known = fetchDiscovery();
            discovery = known;
            return known;
        } catch (IOException | ParseException | IllegalArgumentException e) {
            throw failures.of(e);
        }
    }

    private Discovery fetchDiscovery() throws IOException, ParseException {
        var http = new DefaultResourceRetriever(TIMEOUT_MILLIS, TIMEOUT_MILLIS, MAX_RESPONSE, true, tls);
        String issuer = settings.issuer().toString();
        Map<String, Object> document = JSONObjectUtils.parse(http
                .retrieveResource(
                        URI.create(issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration").toURL())
                .getContent());
        if (!field(document, "issuer").equals(issuer)) {
            throw new IOException(
                    "it calls itself " + field(document, "issuer") + "; set oidc.issuer to exactly that");
        }
        // Issuers of workload tokens, such as Kubernetes, have no endpoints for a login.
        boolean login = settings.redirect().isPresent();
        return new Discovery(endpoint(document, login ? "authorization_endpoint" : "issuer"),
                endpoint(document, login ? "token_endpoint" : "issuer"),
                document.get("userinfo_endpoint") instanceof String url
                        ? Optional.of(URI.create(url)).filter(SsoSettings.Oidc::isProtected)
                        : Optional.empty(),
                JWKSourceBuilder.<SecurityContext>create(endpoint(document, "jwks_uri").toURL(), http)
                        .refreshAheadCache(false).build());
    }

    /**
     * Fetches the discovery document and the signing keys. Failures name their cause, so this is for operators only.
     */
    public void testConnection() throws IOException {
        try {
            if (fetchDiscovery().keys.get(new JWKSelector(new JWKMatcher.Builder().build()), null).isEmpty()) {
                throw new IOException("it publishes no signing keys");
            }
        } catch (ParseException | KeySourceException | IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static URI endpoint(Map<String, Object> document, String name) throws IOException {
        URI url = URI.create(field(document, name));
        if (!SsoSettings.Oidc.isProtected(url)) {
            throw new IOException("its " + name + " is not an https URL: " + url);
        }
        return url;
    }

    private static String field(Map<String, Object> document, String name) throws IOException {
        if (document.get(name) instanceof String value) {
            return value;
        }
        throw new IOException("its response has no " + name);
    }

    private static String form(Map<String, String> fields) {
        return fields.entrySet().stream().map(field -> field.getKey() + "=" + encode(field.getValue()))
                .collect(Collectors.joining("&"));
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private static String hash(String text) {
        return Base64.getUrlEncoder().withoutPadding()
                .encodeToString(Digests.sha256().digest(text.getBytes(StandardCharsets.UTF_8)));
    }
}
