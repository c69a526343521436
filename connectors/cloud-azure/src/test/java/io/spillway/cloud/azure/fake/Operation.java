package io.spillway.cloud.azure.fake;

/** The operations of the REST reference that the fake knows. */
public enum Operation {
    // spotless:off
    GET_ACCOUNT_INFORMATION(""),
    GET_CONTAINER_PROPERTIES("r"),
    LIST_BLOBS("l"),
    GET_BLOB("r"),
    GET_BLOB_PROPERTIES("r"),
    GET_BLOCK_LIST("r"),
    PUT_BLOB("w"),
    PUT_BLOCK("w"),
    PUT_BLOCK_LIST("w"),
    COPY_BLOB("w"),
    SET_BLOB_TIER("w"),
    SET_BLOB_METADATA("w"),
    SET_IMMUTABILITY_POLICY("i"),
    DELETE_BLOB("d"),
    DELETE_VERSION("x");
    // spotless:on

    /** The letter that a container's SAS needs for it. */
    final String permission;

    Operation(String permission) {
        this.permission = permission;
    }
}
