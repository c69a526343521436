package io.spillway.cluster.api.registry;

/** The directory did not confirm a valid change of a setting, as during an election. The caller may try again. */
public final class ChangeFailedException extends IllegalStateException {
    public ChangeFailedException(String message) {
        super(message);
    }
}
