package io.spillway.appliance.admin;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.micronaut.context.ApplicationContext;
import io.micronaut.core.type.Argument;
import io.micronaut.http.HttpMethod;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Body;
import io.micronaut.web.router.Router;
import io.micronaut.web.router.UriRouteMatch;
import io.spillway.admin.AdminClient;
import io.spillway.admin.Call;
import io.spillway.admin.PlanAnswer;
import io.spillway.admin.call.TargetCalls;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.cluster.api.name.FileSystemId;
import io.spillway.cluster.api.verdict.Depth;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Every typed call names a route that exists, with its response type and its field names. */
class AdminCallsTest {
    private static final Map<Class<?>, Object> SAMPLES = Map.of(Depth.class, Depth.FULL, String.class, "name.1",
            long.class,
            1L, int.class, 1, boolean.class, true, List.class, List.of(), Map.class, Map.of(), Instant.class,
            Instant.EPOCH, FileSystemId.class, new FileSystemId("machine", 1, false));

    @Test
    void everyCallMatchesItsController() throws Exception {
        List<Method> factories = new ClassFileImporter().importPackagesOf(TargetCalls.class).stream()
                .flatMap(type -> Stream.of(type.reflect().getDeclaredMethods()))
                .filter(method -> Modifier.isPublic(method.getModifiers())).toList();
        assertThat(factories).hasSizeGreaterThan(100);
        PlanAnswer plan = AdminClient.read(
                """
                        {"plan": "p", "rules": [{"rule": "r", "action": "retain in compliance mode", "now": {"objects": 1}}]}""",
                PlanAnswer.class);
        Configuration configuration = new Configuration.Builder().build();
        try (ApplicationContext context = AdminServer.newContextBuilder(configuration.admin()).start()) {
            for (Method factory : factories) {
                check(context.getBean(Router.class), (Call<?>) factory.invoke(null,
                        Stream.of(factory.getParameterTypes())
                                .map(type -> type == PlanAnswer.class ? plan : SAMPLES.get(type)).toArray()));
            }
        }
    }

    private static void check(Router router, Call<?> call) {
        UriRouteMatch<Object, Object> route = router
                .findClosest(HttpRequest.create(HttpMethod.valueOf(call.method().name()), call.path()));
        assertThat(route).as("route of %s", call).isNotNull();
        Argument<?> returned = route.getRouteInfo().getReturnType().asArgument();
        if (returned.getType() == HttpResponse.class) {
            returned = returned.getTypeParameters()[0];
        }
        Class<?> response = Collection.class.isAssignableFrom(returned.getType())
                ? returned.getTypeParameters()[0].getType().arrayType()
                : returned.getWrapperType();
        assertThat(call.response()).as("response of %s", call).isEqualTo(response);
        List<String> accepted = Stream.of(route.getArguments())
                .flatMap(argument -> argument.isAnnotationPresent(Body.class) && argument.getType().isRecord()
                        ? Stream.of(argument.getType().getRecordComponents()).map(RecordComponent::getName)
                        : Stream.of(argument.getName()))
                .toList();
        assertThat(call.fields().keySet()).as("fields of %s", call).allMatch(accepted::contains);
    }

    @Test
    void aNameStaysOneSegmentOfThePath() {
        assertThat(TargetCalls.garbage("a/b c?%s").path()).isEqualTo("/v1/targets/a%2Fb%20c%3F%25s/garbage");
    }
}
