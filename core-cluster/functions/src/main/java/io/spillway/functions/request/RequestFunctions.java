package io.spillway.functions.request;

import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.cluster.api.object.Tags;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.Deployments;
import io.spillway.functions.api.FunctionException;
import io.spillway.functions.api.Invoker;
import io.spillway.functions.api.Trigger;
import io.spillway.functions.trigger.TriggerFilter;
/** Selects the functions that apply to a GET or a PUT. */
public final class RequestFunctions implements ObjectFilters {
    private final Deployments deployments;
    private final Invoker invoker;
    private final BufferBudget budget;
    private final Clock clock;
    private volatile Index index = new Index(List.of(), Map.of());

    public RequestFunctions(Deployments deployments, Invoker invoker, long bufferBytes, Clock clock) {
        this.deployments = deployments;
        this.invoker = invoker;
        this.budget = new BufferBudget(bufferBytes);
        this.clock = clock;
    }

    /** Includes the owner, since another account may create a deleted bucket again. */
    private record Route(String event, AccountName owner, ContainerName bucket) {}

    private record Hook(Deployment function, Route route, String prefix, Optional<TriggerFilter> filter) {}

    private record Index(List<Deployment> source, Map<Route, List<Hook>> hooks) {}

    @Override
    public Optional<ReadFilter> onRead(RequestContext context, AccountName owner, ObjectStat object) {
        return select(context, new Route("Get", owner, object.ref().container()), object.ref().key(),
                OptionalLong.of(object.size()),
                object.attributes(), object.tags()).map(pipeline -> stored -> pipeline.get(context, stored));
    }

    @Override
    public Optional<WriteFilter> onWrite(RequestContext context, AccountName owner, PutRequest request,
            OptionalLong size) {
        return select(context, new Route("Put", owner, request.container()), request.key(), size, request.attributes(),
                request.tags())
                .map(pipeline -> (body, store) -> pipeline.put(request, body, store));
    }

    private Optional<Pipeline> select(RequestContext context, Route route, ObjectKey key, OptionalLong size,
            ObjectAttributes attributes, Tags tags) {
        List<Deployment> current = deployments.current();
        if (current.isEmpty() || context.access().isOperator()
                || !(context.principal() instanceof AccountPrincipal caller)) {
            return Optional.empty();
        }
        boolean byFunction = caller.accessKeyId().startsWith(Origin.FUNCTION_PREFIX);
        if (byFunction && caller.account().equals(route.owner)) {
            return Optional.empty();
        }
        // A filter that cannot be evaluated must not let an object pass unchecked.
        List<Deployment> functions = index(current).hooks.getOrDefault(route, List.of()).stream()
                .filter(hook -> key.value().startsWith(hook.prefix)
                        && hook.filter.flatMap(filter -> filter.test(route.bucket, key, size, attributes, tags))
                                .orElse(true))
                .map(Hook::function).distinct().toList();
        return functions.isEmpty()
                ? Optional.empty()
                : Optional.of(new Pipeline(functions, invoker, budget, clock.instant(), byFunction));
    }

    private Index index(List<Deployment> current) {
        Index known = index;
        if (!known.source.equals(current)) {
            known = new Index(current, current.stream().sorted(Comparator.comparing(function -> function.id().name()))
                    .flatMap(function -> function.triggers().stream().flatMap(trigger -> hooks(function, trigger)))
                    .collect(Collectors.groupingBy(Hook::route)));
            index = known;
        }
        return known;
    }

    private static Stream<Hook> hooks(Deployment function, Trigger trigger) {
        AccountName owner = function.id().account();
        return switch (trigger) {
            case Trigger.Get get -> Stream
                    .of(new Hook(function, new Route("Get", owner, get.bucket()), get.prefix(), compile(get.filter())));
            case Trigger.Put put -> Stream
                    .of(new Hook(function, new Route("Put", owner, put.bucket()), put.prefix(), compile(put.filter())));
            case Trigger.Event _,Trigger.Schedule _ -> Stream.empty();
        };
    }

    private static Optional<TriggerFilter> compile(String filter) {
        try {
            return Optional.of(TriggerFilter.compile(filter));
        } catch (FunctionException _) {
            return Optional.empty();
        }
    }
}
