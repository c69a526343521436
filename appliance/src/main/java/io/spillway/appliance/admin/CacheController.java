package io.spillway.appliance.admin;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

import io.micronaut.context.annotation.Requires;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.ObjectMapper;
import io.spillway.admin.AdminClient;
import io.spillway.admin.CacheAnswer;
import io.spillway.admin.CacheAnswer.TargetReads;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.tiered.ReadCache;
import io.spillway.cluster.tiered.ReadCache.HitStatistics;
import io.spillway.membership.ClusterMembership;
import io.spillway.policy.price.Tariff;
import io.spillway.tiering.cost.price.PriceCatalog;

/** The disk caches for clients' reads from cloud targets. */
@Controller("/v1/cache")
@Requires(beans = ClusterMembership.class)
@ExecuteOn(TaskExecutors.BLOCKING)
public class CacheController {
    private static final String ROUTE_PATH = "/read-cache";
    private static final String CLEAR = "clear";

    private final ClusterMembership membership;
    private final PriceCatalog prices;

    CacheController(ClusterMembership membership, PriceCatalog prices) {
        this.membership = membership;
        this.prices = prices;
    }

    /** Lets the leader read and clear this node's cache. */
    public static void registerPeerRoute(ClusterMembership nodes, ReadCache cache) {
        nodes.routes().registerText(ROUTE_PATH, order -> {
            if (order.equals(CLEAR)) {
                cache.clear();
            }
            return AdminClient
                    .write(new CacheAnswer(cache.bytes(), cache.capacity(), 0, cache.statistics().entrySet().stream()
                            .map(use -> toTargetReads(use.getKey(), use.getValue(), Optional.empty())).toList()));
        });
    }

    /** Shows the size of the read cache, its hits, and the money that they have saved. */
    @Get
    @Needs(Role.VIEWER)
    CacheAnswer cache() throws IOException {
        return collectFromNodes("");
    }

    /** Empties the read cache of every node, for all namespaces. */
    @Delete
    @Needs(Role.OPERATOR)
    CacheAnswer clearCache() throws IOException {
        return collectFromNodes(CLEAR);
    }

    private CacheAnswer collectFromNodes(String order) throws IOException {
        List<CacheAnswer> all = new ArrayList<>();
        for (String answer : membership.routes().collect(ROUTE_PATH, order)) {
            all.add(Objects.requireNonNull(ObjectMapper.getDefault().readValue(answer, CacheAnswer.class)));
        }
        Map<String, HitStatistics> uses = new TreeMap<>();
        all.stream().flatMap(node -> node.targets().stream()).filter(reads -> RequestNamespace.contains(reads.target()))
                .forEach(reads -> uses.merge(reads.target(),
                        new HitStatistics(reads.hits(), reads.hitBytes(), reads.misses(), reads.missBytes(),
                                reads.savedBytes()),
                        HitStatistics::plus));
        return new CacheAnswer(all.stream().mapToLong(CacheAnswer::bytes).sum(),
                all.stream().mapToLong(CacheAnswer::capacityBytes).sum(),
                Math.max(0, membership.cluster().member().members().size() - all.size()),
                uses.entrySet().stream()
                        .map(use -> toTargetReads(NamespaceName.local(use.getKey()), use.getValue(),
                                prices.tariffOf(use.getKey())))
                        .toList());
    }

    private static TargetReads toTargetReads(String target, HitStatistics use, Optional<Tariff> tariff) {
        return new TargetReads(target, use.hits(), use.hitBytes(), use.misses(), use.missBytes(), use.savedBytes(),
                tariff.map(known -> known.singleReadCost(use.savedBytes() / Math.max(1, use.hits()))
                        .amount() * use.hits())
                        .orElse(null),
                tariff.map(known -> known.book().currency()).orElse(null));
    }
}
