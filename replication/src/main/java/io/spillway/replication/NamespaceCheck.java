package io.spillway.replication;

import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.account.AccessKeyRegister;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.site.SiteContext;

/** Keeps a peer within the namespace that it is paired with, since different namespaces may have different peers. */
final class NamespaceCheck {
    private NamespaceCheck() {}

    static boolean allows(SiteContext site, Message.SiteRequest request) {
        return switch (request) {
            case Message.Accounts accounts -> allows(site, accounts);
            case Message.ContainerRequest one -> !site.isForeign(one.container());
            case Message.ReadDivergent read ->
                !site.isForeign(read.container()) && site.namespace().contains(read.bucket().value());
            // Their handlers select by the namespace's accounts.
            // spotless:off
            case Message.Functions _, Message.Settings _, Message.TargetKeys _, Message.ListDivergent _,
                    Message.ListChanges _ ->
                true;
            // spotless:on
            case Message.Heartbeat _,Message.OfferPrimaryRole _,Message.BeginDrill _,Message.StartFetching _ -> true;
        };
    }

    private static boolean allows(SiteContext site, Message.Accounts accounts) {
        NamespaceName namespace = site.namespace();
        Set<String> foreignKeys = site.keys().list().stream().filter(key -> !namespace.contains(key.account()))
                .map(AccessKeyRegister.KeyEntry::id).collect(Collectors.toSet());
        return accounts.limits().keySet().stream().allMatch(namespace::contains)
                && accounts.keys().stream().noneMatch(key -> foreignKeys.contains(key.entry().id()))
                && accounts.others().stream().noneMatch(site::isForeign)
                && accounts.containers().stream().allMatch(bucket -> namespace.contains(bucket.account())
                        && namespace.contains(bucket.name().value()) && !site.isForeign(bucket.ref()));
    }
}
