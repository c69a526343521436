package io.spillway.appliance.wiring;

import java.lang.reflect.RecordComponent;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

import io.micronaut.core.type.Argument;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.web.router.UriRouteInfo;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.cluster.datadirectory.AdminToken;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** A typing mistake in a request never widens what it does. Isolated, because an appliance takes over the process's logging. */
@Isolated
class TypingMistakesTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static Appliance appliance;
    private static String token;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        Configuration configuration = new Configuration.Builder().dataDirectory(folder.resolve("data").toString())
                .s3("127.0.0.1:0").adminAddress("127.0.0.1:0").build();
        appliance = Appliance.start(configuration, "test", Map.of(), Clock.systemUTC(), Optional.empty());
        token = AdminToken.read(appliance.data()).reveal();
        assertThat(send("POST /v1/s3/requests", "{'method':'PUT','account':'default','bucket':'films'}").statusCode())
                .isEqualTo(200);
    }

    @AfterAll
    static void stop() {
        appliance.close();
        HTTP.close();
    }

    @Test
    void everyRouteRefusesANearMissAndAWrongTypeOfEachField() throws Exception {
        List<UriRouteInfo<?, ?>> routes = appliance.router().uriRoutes()
                .filter(route -> route.getUriMatchTemplate().toString().startsWith("/v1/"))
                .filter(route -> !route.getHttpMethodName().equals("HEAD")).toList();
        assertThat(routes).hasSizeGreaterThan(100);
        for (UriRouteInfo<?, ?> route : routes) {
            String request = route.getHttpMethodName() + " " + route.getUriMatchTemplate().toString()
                    .replaceAll("\\{[^}]*}", "1");
            refuses(request + "?namespaec=lab", "", "did you mean 'namespace'");
            if (request.matches("DELETE .*|POST .*(drop|keys|shreds|deletions|discard|attachments|invitations)")) {
                refuses(request + "?zzzzz=1", "", "'zzzzz'");
                refuses(request, "{'zzzzz':1}", "'zzzzz'");
            }
            for (Argument<?> argument : route.getTargetMethod().getArguments()) {
                if (argument.isAnnotationPresent(QueryValue.class)) {
                    refuses(request + "?" + argument.getName().toUpperCase(Locale.ROOT) + "=1", "", "did you mean");
                } else if (argument.isAnnotationPresent(Body.class) && argument.getType().isRecord()) {
                    for (RecordComponent field : argument.getType().getRecordComponents()) {
                        String name = field.getName();
                        refuses(request, "{'" + name.toUpperCase(Locale.ROOT) + "':1}", "did you mean '" + name + "'");
                        refuses(request, "{'" + name + "':[[]]}", "'" + name + "' must be");
                    }
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`',
            textBlock = """
                    POST /v1/expired/films/drop         | {'Key':'a'}                                 | did you mean 'key'
                    POST /v1/expired/films/drop         | {'object':'a'}                              | unknown field 'object'
                    POST /v1/expired/films/drop         | {'prefix':''}                               | 'prefix' is empty
                    POST /v1/expired/films/drop         | {'key':null}                                | 'key' is null
                    POST /v1/expired/films/drop         | {} {'key':'a'}                              | text follows
                    POST /v1/expired/films/drop         | ['a']                                       | must be a JSON object
                    POST /v1/site/left-behind/drop      | {'bucket':'films','key':null}               | 'key' is null
                    POST /v1/expired/films/drop?key=a   | {}                                          | belongs in the body
                    POST /v1/keys                       | {'account':'a','read_only':true}            | did you mean 'readOnly'
                    POST /v1/keys                       | {'account':'a','expiry':'1d'}               | did you mean 'expires'
                    POST /v1/keys                       | {'account':'a','bucket':''}                 | 'bucket' is empty
                    POST /v1/keys                       | {'account':'a','readOnly':''}               | 'readOnly' is empty
                    POST /v1/keys                       | {'account':'a','readOnly':'ture'}           | must be true or false
                    POST /v1/keys                       | {'account':'a','namespace':'lab'}           | belongs in the query
                    POST /v1/keys                       | {'account':'a','bucket':'abc','bucket':null}| 'bucket' is given twice
                    POST /v1/keys                       | {'account':'a',}                            | not valid JSON
                    POST /v1/jobs/repair                | {'bytesPerSecond':0.7}                      | must be a whole number
                    POST /v1/cluster/moves              | {'bucket':'films','group':4294967297}       | must be a whole number
                    POST /v1/cluster/moves              | {'bucket':'films','group':1e999999999}      | must be a whole number
                    POST /v1/site/left-behind/drop      | {'bucket':'films','as':'a'}                 | 'as' applies to take only
                    DELETE /v1/targets/cold?lost=ture   | ``                                          | must be true or false
                    DELETE /v1/functions/f?account=     | ``                                          | 'account' is empty
                    GET /v1/expired/films?prefix=a&prefix= | ``                                       | 'prefix' is given twice
                    """)
    void refuses(String request, String body, String message) throws Exception {
        HttpResponse<String> response = send(request, body);

        assertThat(response.body().replace("\\\"", "'")).as(request + " " + body).contains(message)
                .doesNotContain("java.");
        assertThat(response.statusCode()).isEqualTo(400);
    }

    @Test
    void aHarmlessRequestIgnoresUnknownFieldsWithAWarning() throws Exception {
        HttpResponse<String> response = send("POST /v1/policies/check?trace=1", "{'text':'a','note\\r\\n':{'by':[1]}}");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Warning"))
                .contains("299 - \"ignored unknown fields: trace, note??\"");
        assertThat(send("GET /v1/keys", "").headers().firstValue("Warning")).isEmpty();
    }

    @Test
    void whatReleasedProgramsSendStillWorks() throws Exception {
        for (String body : List.of("{'account':'a','readOnly':true,'bypassGovernance':false}",
                "{'account':'a','readOnly':'True','bucket':null}")) {
            assertThat(send("POST /v1/keys", body).body()).contains("secretAccessKey", "\"rights\":\"read");
        }
        assertThat(send("POST /v1/policies/lifecycles/resume", "{'bucket':null,'account':null}").statusCode())
                .isEqualTo(200);
        assertThat(send("POST /v1/expired/films/drop", "{}").statusCode()).isEqualTo(200);
        assertThat(send("POST /v1/buckets/films/quota", "{'objects':5}").statusCode()).isEqualTo(200);
    }

    private static HttpResponse<String> send(String request, String body) throws Exception {
        String[] words = request.split(" ", 2);
        return HTTP.send(HttpRequest.newBuilder(appliance.admin().resolve(words[1]))
                .header("Content-Type", "application/json").header("Authorization", "Bearer " + token)
                .method(words[0], BodyPublishers.ofString(body.replace('\'', '"'))).build(), BodyHandlers.ofString());
    }

    @Test
    void whatReleasedProgramsSendForNoChoiceIsAccepted() throws Exception {
        assertThat(send("POST /v1/buckets/films/quota", "{'bytes':1000000,'objects':null}").statusCode())
                .isEqualTo(200);
        assertThat(send("POST /v1/expired/films/restore", "{'prefix':''}").statusCode()).isEqualTo(200);
    }
}
