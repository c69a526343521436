package io.spillway.cluster.directory.engine.adapter;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

import io.spillway.cluster.api.change.ContainerRef;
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
        if (!KIND_PATTERN.matcher(kind).matches()) {
            throw new IllegalArgumentException("the kind of a document must match " + KIND_PATTERN + ": " + kind);
        }
        if (document.map(text -> text.getBytes(StandardCharsets.UTF_8).length).orElse(0) > MAX_DOCUMENT_BYTES) {
            throw new ObjectStoreException.TooLarge("the " + kind + " document", MAX_DOCUMENT_BYTES);
        }
        Outcome outcome = router.propose(new FileCommand.SetDocument(container, kind, document));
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
