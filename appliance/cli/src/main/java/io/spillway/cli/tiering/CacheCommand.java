package io.spillway.cli.tiering;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.CacheAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.Verdict;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.CommandClaims;
import io.spillway.policy.price.Money;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "cache", description = {"Shows the read cache's size, hits and savings.",
        "Each node keeps what clients read from cloud targets on its disk, up to tier.cache-size."},
        footer = {
                "%nExamples:", "  spillway target cache", "  spillway target cache clear"})
public final class CacheCommand extends ClientCommand {
    @Override
    public Integer call() throws Exception {
        return answer.show(appliance, ClusterCalls.cache(), CacheCommand::formatCache);
    }

    private static String formatCache(CacheAnswer cache) {
        TextTable table = new TextTable("TARGET", "HITS", "FROM CACHE", "MISSES", "FROM TARGET", "SAVED");
        for (CacheAnswer.TargetReads reads : cache.targets()) {
            table.add(reads.target(), reads.hits(), new DataSize(reads.hitBytes()), reads.misses(),
                    new DataSize(reads.missBytes()),
                    reads.saved() == null
                            ? "no price"
                            : new Money(reads.saved(), true).format(String.valueOf(reads.currency())));
        }
        return (cache.capacityBytes() == 0
                ? "The read cache is off: tier.cache-size is 0B, or the data directory's disk has less than 1"
                        + " GiB free.\n"
                : "The read cache holds " + new DataSize(cache.bytes()) + " of " + new DataSize(cache.capacityBytes())
                        + ".\n")
                + unreachableNodesNotice(cache)
                + (cache.targets().isEmpty()
                        ? "No client of this namespace has read from a cloud target since the start.\n"
                        : "Client reads since the start:\n" + table);
    }

    private static String unreachableNodesNotice(CacheAnswer cache) {
        return cache.silentNodes() == 0
                ? ""
                : Plural.count(cache.silentNodes(), "node") + " did not answer; see: spillway cluster status\n";
    }

    @Command(name = "clear",
            description = "Empties the read cache on all nodes, for all namespaces. The next reads pay egress again.",
            footer = {
                    "%nExample:", "  spillway target cache clear"})
    int clear(@Mixin ApplianceOptions appliance) throws Exception {
        try (AdminClient client = appliance.connect()) {
            CacheAnswer cache = client.call(ClusterCalls.clearCache());
            out().print(cache.silentNodes() == 0
                    ? "The read cache is empty.\n"
                    : unreachableNodesNotice(cache) + "The caches of the others are empty.\n");
            out().flush();
            return Verdict.concludeQuietly(AssessmentAnswer.read(CommandClaims.CHANGE_COMPLETE, cache.assessment()),
                    spec.commandLine());
        }
    }
}
