package io.spillway.identity.sso;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** The tokens have the shapes that Keycloak, Entra ID, Cognito, Zitadel and Auth0 document. */
class OidcProviderTest {
    private final Map<String, String> documents = new ConcurrentHashMap<>();
    private HttpServer server;
    private String issuer;
    private ECKey key;

    @BeforeEach
    void startProvider() throws Exception {
        key = new ECKeyGenerator(Curve.P_256).generate();
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        issuer = "http://127.0.0.1:" + server.getAddress().getPort();
        documents.put("/keys", new JWKSet(key).toString());
        documents.put("/.well-known/openid-configuration", JSONObjectUtils.toJSONString(Map.of("issuer", issuer,
                "authorization_endpoint", issuer + "/auth", "token_endpoint", issuer + "/token", "userinfo_endpoint",
                issuer + "/user", "jwks_uri", issuer + "/keys")));
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(documents.get(exchange.getRequestURI().getPath()).getBytes(UTF_8));
            }
        });
        server.start();
    }

    @AfterEach
    void stopProvider() {
        server.stop(0);
    }

    private OidcProvider provider(String groupsClaim) throws Exception {
        return new OidcProvider(new SsoSettings.Oidc(URI.create(issuer), "storage", Optional.empty(),
                Optional.of(URI.create("https://spillway.test/login/oidc/callback")), List.of("backup"), "openid",
                groupsClaim), SSLContext.getDefault(), InstantSource.system());
    }

    private String token(String claims) throws Exception {
        Map<String, Object> all = new HashMap<>(
                Map.of("iss", issuer, "aud", "storage", "sub", "u1", "exp", 9_999_999_999L));
        all.putAll(JSONObjectUtils.parse("{" + claims.replace('\'', '"') + "}"));
        var signed = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), JWTClaimsSet.parse(all));
        signed.sign(new ECDSASigner(key));
        return signed.serialize();
    }

    private ExternalUser logIn(String groupsClaim, String accessToken, String userInfo) throws Exception {
        OidcProvider provider = provider(groupsClaim);
        String url = provider.loginUrl("attempt").toString();
        documents.put("/token", JSONObjectUtils.toJSONString(Map.of("access_token", accessToken, "id_token",
                token("'nonce':'" + url.replaceAll(".*nonce=([^&]*).*", "$1") + "'"))));
        documents.put("/user", "{" + userInfo.replace('\'', '"') + "}");
        return provider.finishLogin("attempt", url.replaceAll(".*state=([^&]*).*", "$1"), "code");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"',
            textBlock = """
                    groups                            | 'groups':'admins'
                    realm_access.roles                | 'realm_access':{'roles':['admins']}
                    resource_access.s3.example.roles  | 'resource_access':{'s3':{'roles':['x']},'s3.example':{'roles':['admins']}}
                    cognito:groups                    | 'cognito:groups':['admins']
                    https://example.org/roles         | 'https://example.org/roles':['admins']
                    urn:zitadel:iam:org:project:roles | 'urn:zitadel:iam:org:project:roles':{'admins':{'1':'a.example'}}
                    urn:zitadel:iam:org:project:roles | 'urn:zitadel:iam:org:project:roles':[{'admins':{'1':'a.example'}}]
                    roles                             | 'roles':{'admins':{'1':'a.example'},'others':false}
                    """)
    void groupsAreReadFromTheTokenAndFromUserInfo(String claim, String claims) throws Exception {
        assertThat(provider(claim).verify(token(claims)).groups()).containsExactly("admins");
        assertThat(logIn(claim, "opaque", "'sub':'u1'," + claims).groups()).containsExactly("admins");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'azp':'storage'            | 1
            'azp':'another'            | 0
            'azp':'storage','sub':'u2' | 0
            """)
    void rolesOfAnAccessTokenCountOnlyForTheSameUserAndClient(String claims, int groups) throws Exception {
        String accessToken = token(claims + ",'aud':'account','realm_access':{'roles':['admins']}");

        assertThat(logIn("realm_access.roles", accessToken, "'sub':'u1'").groups()).hasSize(groups);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'email':'dana@example.org','email_verified':true       | oidc:dana@example.org         | true
            'email':'dana@example.org','email_verified':'true'     | oidc:dana@example.org         | true
            'email':'dana@example.org','email_verified':'false'    | oidc:dana@example.org (u1)    | false
            'preferred_username':'dana@example.org','oid':'0a-1b'  | oidc:dana@example.org (0a-1b) | false
            'cognito:username':'dana'                              | oidc:dana (u1)                | false
            'name':''                                              | oidc:u1                       | false
            """)
    void aNameThatTheUserMayHaveChosenStandsWithTheProvidersId(String claims, String name, boolean hasEmail)
            throws Exception {
        ExternalUser user = provider("groups").verify(token(claims));

        assertThat(user.name()).isEqualTo(name);
        assertThat(user.claim("email").isPresent()).isEqualTo(hasEmail);
    }

    @Test
    void policiesSeeEachAcceptedAudienceOfAToken() throws Exception {
        ExternalUser user = provider("groups").verify(token("'aud':['account','backup','storage']"));

        assertThat(user.trustKeys()).containsEntry(issuer.replace("http://", "") + ":aud",
                List.of("storage", "backup"));
    }
}
