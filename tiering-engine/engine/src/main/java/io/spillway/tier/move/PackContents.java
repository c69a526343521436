package io.spillway.tier.move;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.encryption.DecryptingReader.ClearPack;
import io.spillway.tier.evidence.KeptVersions;
import io.spillway.tier.pack.BlockStream;
import io.spillway.tier.pack.MalformedPackException;
import io.spillway.tier.pack.PackBytes;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.pack.PackReader;
import io.spillway.tier.targets.Target;

/**
 * The select stage for work on an existing pack: finds the versions that still point into it. The pack's own index
 * names the candidates. If the pack is damaged, the whole bucket is searched instead.
 */
record PackContents(VersionStore versions, ContainerRef container, Target target, RemoteObject pack) {
    /** Downloads the whole pack with one request, and leaves the data of its live versions in the batch. */
    List<Generation> downloadLive(Batch batch) throws ObjectStoreException, CloudException, IOException {
        batch.memory.acquire();
        try {
            ClearPack clear = target.reader().openPack(target.exactRef(pack).ref(), pack.length());
            byte[] bytes = new byte[Math.toIntExact(clear.length())];
            try (CloudContent content = clear.ranges().open(new ReadRange.Part(0, bytes.length))) {
                boolean _ = content.fill(ByteBuffer.wrap(bytes));
            }
            Map<Generation, PackLayout.Entry> live = selectLive(PackReader.open(PackBytes.of(bytes)).entries());
            live.forEach((version, entry) -> batch.downloadedItems.put(version,
                    new Batch.Item(version, entry.identity(),
                            _ -> BlockStream.decompressing(
                                    new ByteArrayInputStream(bytes, (int) entry.dataOffset(), bytes.length),
                                    entry.identity().length(), entry.identity().stored()))));
            return List.copyOf(live.keySet());
        } catch (CloudException.Corrupt | MalformedPackException _) {
            return searchBucket();
        }
    }

    /** Lists the live versions without reading their data. */
    List<Generation> listLive() throws ObjectStoreException, CloudException, IOException {
        try {
            return List.copyOf(
                    selectLive(RemoteContent.readLayout(target, target.exactRef(pack), pack.length()).entries())
                            .keySet());
        } catch (CloudException.Corrupt | MalformedPackException _) {
            return searchBucket();
        }
    }

    private Map<Generation, PackLayout.Entry> selectLive(List<PackLayout.Entry> entries) throws ObjectStoreException {
        Map<Generation, PackLayout.Entry> live = new LinkedHashMap<>();
        for (PackLayout.Entry entry : entries) {
            if (entry.identity().metachunk() == 0) {
                Optional<Candidate> version = versions.candidates().findVersion(container, entry.identity().key(),
                        entry.identity().version());
                if (version.isPresent() && pointsIntoPack(version.get())) {
                    live.put(version.get().generation(), entry);
                }
            }
        }
        return live;
    }

    private List<Generation> searchBucket() throws ObjectStoreException {
        List<Generation> live = new ArrayList<>();
        KeptVersions.forEachPage(versions.candidates(), container, page -> {
            for (Candidate version : page) {
                if (version.target().equals(Optional.of(pack.target())) && pointsIntoPack(version)) {
                    live.add(version.generation());
                }
            }
        });
        return live;
    }

    private boolean pointsIntoPack(Candidate version) throws ObjectStoreException {
        return versions.findRemoteCopy(container, version.generation()).filter(copy -> copy.key().equals(pack.key()))
                .isPresent();
    }
}
