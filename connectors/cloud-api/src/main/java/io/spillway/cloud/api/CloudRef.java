package io.spillway.cloud.api;

/** Identifies an object to read, by key and generation. */
public record CloudRef(CloudKey key, Generation generation) {
    public static CloudRef newest(CloudKey key) {
        return new CloudRef(key, Generation.NEWEST);
    }

    /** Identifies exactly one write of a key. Pointers and deletes use it. */
    public record ExactRef(CloudKey key, Generation.Exact generation) {
        public CloudRef ref() {
            return new CloudRef(key, generation);
        }
    }
}
