package io.spillway.keys;

import java.io.IOException;

/** Replicates this node's key files to the other nodes. */
@FunctionalInterface
public interface KeyReplicator {
    /** @throws IOException if the files did not reach a majority */
    void run() throws IOException;
}
