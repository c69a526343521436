package io.spillway.system.thrasher;

import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;

/** Swift large objects, whose content lies in segments that clients keep in another container. */
final class SwiftActions {
    static final List<Action> ALL = List.of(
            new Action("swift-large-object", 6, Deployment::hidesFaults, SwiftActions::largeObject));

    private record Session(String url, String token) {
        static Session open(String address, Client key) throws Exception {
            Client.Response login = Unavailable
                    .retry(() -> Client.send(HttpRequest.newBuilder(URI.create("http://" + address + "/auth/v1.0"))
                            .header("X-Auth-User", key.keyId()).header("X-Auth-Key", key.secret())));
            return new Session(login.header("X-Storage-Url"), login.header("X-Auth-Token"));
        }

        HttpRequest.Builder request(String path) {
            return HttpRequest.newBuilder(URI.create(url + "/" + path)).header("X-Auth-Token", token);
        }

        void put(HttpRequest.Builder request, byte[] body) throws Exception {
            Client.Response response = Unavailable
                    .retry(() -> Client.send(request.PUT(HttpRequest.BodyPublishers.ofByteArray(body))));
            assertThat(response.status()).as(response.text()).isLessThan(300);
        }

        void requireContent(String path, byte[] content, String claim) throws Exception {
            try {
                assertThat(Arrays.equals(Client.send(request(path)).body(), content))
                        .as("%s, but %s has other content", claim, path).isTrue();
            } catch (Unavailable e) {
                throw new AssertionError(claim + ", but " + path + " cannot be read", e);
            }
        }
    }

    private SwiftActions() {}

    /** The segments' container is protected in half of the cases. Both containers end empty, outside the model. */
    private static void largeObject(Deployment on) throws Exception {
        Tenant tenant = on.tenants.getFirst();
        String suffix = "-" + tenant.account + "-" + on.any(on.targetsOf(tenant.namespace)).name();
        var films = new ModelBucket(tenant, on.newName("both") + suffix);
        boolean protectsSegments = on.random.nextBoolean();
        var segments = new ModelBucket(tenant, on.newName("both") + (protectsSegments ? suffix : "-segments"));
        films.create(on.primary);
        segments.create(on.primary);
        Session swift = Session.open(on.primary.next().swift, tenant.client);
        String film = films.name + "/film";
        byte[] content = upload(on, swift, film, segments.name);

        Instant written = Instant.now();
        JsonNode status = Unavailable.await("a verdict on " + films, () -> ProtectionActions.status(on, films),
                answer -> Instant.parse(answer.path("recoveryPoint").asText(written.toString())).isAfter(written)
                        || !protectsSegments && answer.path("cause").asText().contains(segments.name));
        if (status.hasNonNull("recoveryPoint") && status.at("/lost/versions").asLong() == 0) {
            try (var view = new Claims.View(on)) {
                Session.open(view.swift, view.createKey(tenant)).requireContent(film, content,
                        films + " is called protected");
            }
        }

        var moment = new ProtectionActions.Moment(films, Instant.now(), Map.of());
        on.note("delete " + film + ": " + ProtectionActions.status(on, films));
        empty(on, films, segments);
        if (moment.attemptRollback(on).code() == 0) {
            swift.requireContent(film, content, "the rollback exits with 0");
        }
        empty(on, films, segments);
        on.secure();
    }

    private static byte[] upload(Deployment on, Session swift, String film, String segments) throws Exception {
        byte[] content = new byte[60_000];
        on.random.nextBytes(content);
        swift.put(swift.request(segments + "/film/0"), Arrays.copyOfRange(content, 0, content.length / 2));
        swift.put(swift.request(segments + "/film/1"), Arrays.copyOfRange(content, content.length / 2, content.length));
        boolean dynamic = on.random.nextBoolean();
        on.note((dynamic ? "dynamic " : "static ") + film + " with segments in " + segments);
        if (dynamic) {
            swift.put(swift.request(film).header("X-Object-Manifest", segments + "/film/"), new byte[0]);
        } else {
            swift.put(swift.request(film + "?multipart-manifest=put"), """
                    [{"path": "/%1$s/film/0"}, {"path": "/%1$s/film/1"}]""".formatted(segments)
                    .getBytes(StandardCharsets.UTF_8));
        }
        swift.requireContent(film, content, "the upload succeeded");
        return content;
    }

    private static void empty(Deployment on, ModelBucket films, ModelBucket segments) throws Exception {
        films.delete(on.primary, "film");
        segments.delete(on.primary, "film/0");
        segments.delete(on.primary, "film/1");
    }
}
