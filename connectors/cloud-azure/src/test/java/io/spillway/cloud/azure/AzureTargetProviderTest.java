package io.spillway.cloud.azure;

import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cloud.api.network.Route;
import io.spillway.cloud.api.provider.InvalidTargetException;
import io.spillway.cloud.api.provider.TargetCredentials;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cloud.api.provider.TargetProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Only validation: no store is opened, so no address here is contacted. */
class AzureTargetProviderTest {
    private static final String KEY = "account_name=acme account_key=hush";

    private final TargetProvider provider = new AzureTargetProvider();

    private static Map<String, String> pairs(String text) {
        return Stream.of(text.split(" ")).map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    private static TargetOptions options(String settings, String credentials) {
        return new TargetOptions("azure", pairs(settings), new TargetCredentials(pairs(credentials)), List.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|',
            textBlock = """
                    bucket=box | account_name=acme account_key=hush | https://acme.blob.core.windows.net | key of storage account acme
                    endpoint=https://ACME.blob.core.windows.net/box/ | account_key=hush | https://acme.blob.core.windows.net | account acme
                    bucket=box | connection_string=AccountName=acme;AccountKey=hush;EndpointSuffix=core.chinacloudapi.cn | https://acme.blob.core.chinacloudapi.cn | key
                    bucket=box | connection_string=BlobEndpoint=http://127.0.0.1:1/acme;SharedAccessSignature=si=p&sig=hush; | http://127.0.0.1:1/acme | stored access policy
                    prefix=p | sas_token=https://acme.blob.core.windows.net/box?se=2031-02-03T04%3A05Z&sig=hush | https://acme.blob.core.windows.net | 2031-02-03T04:05:00Z
                    bucket=box | account_name=acme managed_identity=system | https://acme.blob.core.windows.net | system-assigned
                    """)
    void thePlaceAndTheLoginAreFound(String given, String credentials, String endpoint, String login) throws Exception {
        TargetOptions options = options(given, credentials);
        Map<String, String> settings = provider.settings(options);

        assertThat(settings).containsEntry("endpoint", endpoint).containsEntry("bucket", "box");
        assertThat(settings + provider.where(settings) + provider.details(settings, options.credentials()))
                .contains(login).doesNotContain("hush");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|',
            textBlock = """
                    bucket=box | account_name=acme | needs --credentials
                    bucket=box | account_key=hush | add --endpoint
                    bucket=box | account_name=hush== account_key=acme | account_name is not valid
                    bucket=box | account_name=acme account_key=hush! | not Base64
                    bucket=box | account_name=acme account_key=hush sas_token=sig=hush | both account_key and sas_token
                    bucket=box | account_name=acme sas_token=se=hush&sig=a | SAS is incomplete
                    bucket=box | account_name=acme client_secret=hush | no tenant_id
                    bucket=box | account_name=acme tenant_id=t client_id=hush client_secret=c | a GUID
                    bucket=box | connection_string=hush | neither AccountKey
                    bucket=box | sas_token=https://acme.blob.core.windows.net/other?sig=hush | container other
                    bucket=box | sas_token=https://acme.dfs.core.windows.net/box?sig=hush | another service
                    bucket=box?sig=hush | account_name=acme account_key=hush | name of a container
                    bucket=box class=Frozen | account_name=acme account_key=hush | Hot, Cool, Cold or Archive
                    endpoint=https://acme.blob.core.windows.net/box?sig=hush | account_key=hush | put secrets
                    endpoint=https://other.blob.core.windows.net/box | account_name=acme account_key=hush | for storage account acme
                    endpoint=http://127.0.0.1:1/acme/box | client_secret=hush | only over TLS
                    endpoint=https://127.0.0.1:1/acme/box | managed_identity=system | own domains
                    """)
    void aMistakeIsNamedWithoutTheSecret(String given, String credentials, String message) {
        assertThatThrownBy(() -> provider.settings(options(given, credentials)))
                .isInstanceOf(InvalidTargetException.class)
                .hasMessageContaining(message).hasMessageNotContaining("hush").hasNoCause();
    }

    @ParameterizedTest
    @CsvSource({"Hot,STANDARD", "Cool,STANDARD_IA", "Cold,GLACIER_IR", "Archive,GLACIER"})
    void aTierIsStoredAsAClassOfS3AndSurvivesAddingAgain(String tier, String shown) throws Exception {
        TargetOptions options = options("bucket=box region=EastUS class=" + tier, KEY);
        Map<String, String> settings = provider.settings(options);

        assertThat(settings).containsEntry("class", shown)
                .isEqualTo(provider.settings(new TargetOptions("azure", settings, options.credentials(), List.of())));
        assertThat(provider.priceKey(settings)).contains(new TargetProvider.PriceKey("azure", "eastus", tier));
    }

    @Test
    void theLoginServiceIsBehindTheProxyAndTheIdentityEndpointIsNot() {
        Map<String, String> settings = pairs("endpoint=https://blob.example proxy=http://proxy.example:3128");
        var none = new TargetCredentials(Map.of());

        assertThat(AzureTargetProvider.network(settings, none, URI.create("https://login.example")).route())
                .isInstanceOf(Route.Proxied.class);
        assertThat(AzureTargetProvider.network(settings, none, URI.create("http://identity.example")).route())
                .isEqualTo(Route.DIRECT);
    }

    @Test
    void theProviderLoadsAndValidatesWithoutTheSdk() throws Exception {
        var withoutAzure = new ClassLoader(getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.matches(
                        "(com\\.azure|com\\.microsoft|reactor|org\\.apache|io\\.spillway\\.cloud\\.azure)\\..*")) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };
        try (var loader = new URLClassLoader(
                new URL[]{AzureTargetProvider.class.getProtectionDomain().getCodeSource().getLocation()},
                withoutAzure)) {
            TargetProvider isolated = ServiceLoader.load(TargetProvider.class, loader).findFirst().orElseThrow();

            assertThat(isolated.getClass().getClassLoader()).isSameAs(loader);
            assertThat(isolated.form().credentialNames()).contains("sas_token");
            assertThat(isolated.settings(options("bucket=box", KEY))).containsEntry("bucket", "box");
        }
    }
}
