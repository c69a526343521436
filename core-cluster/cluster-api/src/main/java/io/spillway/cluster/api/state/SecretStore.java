package io.spillway.cluster.api.state;

import java.io.IOException;
import java.util.Set;

/** Holds state that the master key seals. A node refuses to start unless each sealed kind in its directory has one. */
public interface SecretStore {
    Set<StateKind> sealedKinds();

    /** Seals every secret with the current master key. Idempotent. */
    void reseal() throws IOException;
}
