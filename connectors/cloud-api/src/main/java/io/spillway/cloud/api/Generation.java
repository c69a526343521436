package io.spillway.cloud.api;

import java.util.Optional;

/** Selects one of the writes of a key. A key can be overwritten, but a generation is immutable. */
public sealed interface Generation {
    Newest NEWEST = new Newest();

    /** Selects the key's current object. Use it for lookups, and an exact generation afterwards. */
    record Newest() implements Generation {}

    /** Names one write and no other. */
    sealed interface Exact extends Generation permits Version, Tagged {
        /** Returns the generation by version ID if there is one, and otherwise by ETag. */
        static Exact of(Optional<String> version, String etag) {
            return version.<Exact>map(Version::new).orElseGet(() -> new Tagged(etag));
        }
    }

    /** Selects by version ID, which must not be empty. S3's ID "null" is an ordinary ID. */
    record Version(String id) implements Exact {
        public Version {
            requireText("version id", id);
        }
    }

    /** Selects by unquoted ETag, on an unversioned target. */
    record Tagged(String etag) implements Exact {
        public Tagged {
            requireText("entity tag", etag);
        }
    }

    private static void requireText(String what, String value) {
        if (value.isEmpty()) {
            throw new IllegalArgumentException("an empty " + what + " names nothing");
        }
    }
}
