package io.spillway.system.services;

/** What a service is documented or reported to do differently from AWS. None of it was observed by this project. */
public enum ServiceModel {
    /**
     * Cloudflare R2 ("S3 API compatibility"): conditions, but no versions, although a put answers a version id. CRC-32C is composite
     * only. All parts but the last have one size, and the last is no larger. Bodies cannot be signed in chunks.
     */
    R2(Conditions.ENFORCED, Versions.STRAY_IDS, Checksums.COMPOSITE),
    /** Google Cloud Storage's XML API: ignores the conditions of a put and AWS's checksum headers, and takes no chunked bodies. */
    GCS(Conditions.IGNORED, Versions.NONE, Checksums.IGNORED),
    /** Backblaze B2's S3 API: always keeps versions, and answers conditions with 501. Checksum headers are refused, as before mid-2025. */
    B2(Conditions.NOT_IMPLEMENTED, Versions.KEPT, Checksums.REFUSED);

    enum Conditions {
        ENFORCED, IGNORED, NOT_IMPLEMENTED
    }

    enum Versions {
        NONE, STRAY_IDS, KEPT
    }

    enum Checksums {
        COMPOSITE, IGNORED, REFUSED
    }

    final Conditions conditions;
    final Versions versions;
    final Checksums checksums;

    ServiceModel(Conditions conditions, Versions versions, Checksums checksums) {
        this.conditions = conditions;
        this.versions = versions;
        this.checksums = checksums;
    }
}
