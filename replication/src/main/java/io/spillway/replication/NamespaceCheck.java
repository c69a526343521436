package io.spillway.replication;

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
            case Message.Settings _,Message.TargetKeys _,Message.ListDivergent _,Message.ListChanges _ -> true;
            case Message.Heartbeat _,Message.OfferPrimaryRole _,Message.BeginDrill _,Message.StartFetching _ -> true;
        };
    }

    private static boolean allows(SiteContext site, Message.Accounts accounts) {
        NamespaceName namespace = site.namespace();
        return accounts.others().stream().noneMatch(site::isForeign)
                && accounts.containers().stream().allMatch(bucket -> namespace.contains(bucket.account())
                        && namespace.contains(bucket.name().value()) && !site.isForeign(bucket.ref()));
    }
}
