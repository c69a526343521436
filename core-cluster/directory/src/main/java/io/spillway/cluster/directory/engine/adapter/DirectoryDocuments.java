package io.spillway.cluster.directory.engine.adapter;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.ContainerDocuments;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.container.setting.ContainerSettings;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;

/** Settings documents in the containers' files. */
public final class DirectoryDocuments implements ContainerDocuments {
    private static final Pattern KIND_PATTERN = Pattern.compile("[a-z0-9-]{1,64}");

    private final DirectoryRouter router;

    public DirectoryDocuments(DirectoryRouter router) {
        this.router = router;
    }

    @Override
    public Map<String, String> documents(ContainerRef container) throws ObjectStoreException {
        router.awaitCurrent(container);
        return router.read(container, ContainerReads::documents);
    }

    @Override
    public void setDocument(ContainerRef container, String kind, Optional<String> document)
            throws ObjectStoreException {
        requireValid(kind, document.orElse(""));
        requireApplied(router.propose(new FileCommand.SetDocument(container, kind, document)));
    }

    @Override
    public boolean swapDocuments(ContainerRef container, Map<String, String> expected, Map<String, String> changes)
            throws ObjectStoreException {
        if (!router.level().has(FormatFeature.CONDITIONAL_SETTINGS)) {
            return ContainerDocuments.super.swapDocuments(container, expected, changes);
        }
        for (Map.Entry<String, String> change : changes.entrySet()) {
            requireValid(change.getKey(), change.getValue());
        }
        Outcome outcome = router
                .propose(new FileCommand.SwapDocuments(container, FileCommand.SwapDocuments.digest(expected), changes));
        if (outcome instanceof Outcome.Refused(Refusal.ConditionFailed _)) {
            return false;
        }
        requireApplied(outcome);
        return true;
    }

    private static void requireValid(String kind, String document) throws ObjectStoreException {
        if (!KIND_PATTERN.matcher(kind).matches()) {
            throw new IllegalArgumentException("the kind of a document must match " + KIND_PATTERN + ": " + kind);
        }
        if (document.getBytes(StandardCharsets.UTF_8).length > MAX_DOCUMENT_BYTES) {
            throw new ObjectStoreException.TooLarge("the " + kind + " document", MAX_DOCUMENT_BYTES);
        }
    }

    private static void requireApplied(Outcome outcome) throws ObjectStoreException {
        if (outcome instanceof Outcome.Refused(Refusal.TooLarge large)) {
            throw new ObjectStoreException.TooLarge("the sum of the bucket's settings documents", large.limit());
        }
        Outcome.Applied _ = outcome.applied();
    }

    @Override
    public Map<String, String> appliedDocuments(ContainerRef container) throws ObjectStoreException {
        return router.readBucketSetting(container, ContainerSettings::documents);
    }
}
