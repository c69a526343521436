package io.spillway.cluster.api.transition;

/**
 * The proof that a restore would bring back one remote object, for modules that do not see the tiering engine. Only the
 * engine's {@code CopyVerifier} implements it, which the architecture test enforces.
 */
public interface CopyProof {}
