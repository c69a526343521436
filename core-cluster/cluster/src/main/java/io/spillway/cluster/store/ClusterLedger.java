package io.spillway.cluster.store;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Ledger;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.registry.ContainerDocuments;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.command.Cbor;

/** Proposes the changes of ledgers, and keeps the shares of each in a document of its bucket. */
record ClusterLedger(LocalNode node, AccessCheck access) implements Ledger {
    private static final String SHARES = "ledger-shares";
    /** With the longest keys and addresses, a command stays near a MiB. */
    private static final int CHANGES_PER_COMMAND = 128;
    private static final RequestContext CONTEXT = new RequestContext(
            new RequestContext.Principal.SystemPrincipal("ledger"), "ledger", Instant.MAX);

    record Shares(List<Share> shares) {}

    @Override
    public long update(ContainerName bucket, List<Change> changes) throws ObjectStoreException {
        long applied = 0;
        for (List<Change> batch : changes.stream().gather(Gatherers.windowFixed(CHANGES_PER_COMMAND)).toList()) {
            Outcome outcome = node.propose(CONTEXT,
                    new TieringCommand.UpdateLedger(access.find(bucket).ref(), batch));
            CommandSubject.of(bucket).requireApplied(outcome);
            applied += ((Outcome.Moved) outcome).versions();
        }
        return applied;
    }

    @Override
    public List<Share> listShares(ContainerName bucket) throws ObjectStoreException {
        return sharesIn(node.directory().documents().documents(access.find(bucket).ref()));
    }

    private static List<Share> sharesIn(Map<String, String> documents) {
        String document = documents.get(SHARES);
        return document == null ? List.of() : Cbor.decodeBase64(document, Shares.class).shares();
    }

    @Override
    public void addShare(ContainerName bucket, Share share) throws ObjectStoreException {
        ContainerRef container = access.find(bucket).ref();
        ContainerDocuments documents = node.directory().documents();
        while (true) {
            Map<String, String> before = documents.documents(container);
            var after = new Shares(Stream.concat(
                    sharesIn(before).stream().filter(other -> !other.address().equals(share.address())),
                    Stream.of(share)).toList());
            if (documents.swapDocuments(container, before, Map.of(SHARES, Cbor.encodeBase64(after)))) {
                return;
            }
        }
    }
}
