package io.spillway.tier.node;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.tier.pack.Pack;
import io.spillway.tier.pack.PackIdentity;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.pack.PackSamples;

/** Packs that no engine has made. */
public final class TestPacks {
    private TestPacks() {}

    /** Of objects with these lengths, cut from the content one after the other. */
    public static Pack of(byte[] content, int... lengths) throws IOException {
        ClusterId cluster = new ClusterId(UUID.fromString("6f1c2d3e-4a5b-4c6d-8e9f-0a1b2c3d4e5f"));
        List<PackIdentity> identities = new ArrayList<>();
        int from = 0;
        for (int length : lengths) {
            identities.add(new PackIdentity(cluster, new AccountName("default"), new ContainerName("photos"),
                    new ObjectKey("a.txt"), new VersionId("0192f0a1b2c3d4e5f60718293a4b5c6d"), 0, 1, length,
                    PackSamples.digest(Arrays.copyOfRange(content, from, from + length))));
            from += length;
        }
        return Pack.of(PackLayout.of(identities),
                offset -> new ByteArrayInputStream(content, (int) offset, content.length));
    }
}
