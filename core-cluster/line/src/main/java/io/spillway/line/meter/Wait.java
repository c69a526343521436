package io.spillway.line.meter;

/** What a thread of a transfer waits for. The names travel between nodes and appear in the API. */
public enum Wait {
    /** The network, or the service behind it. */
    LINE,
    /** A folder target, or the folder of an import or export. */
    FOLDER,
    /** All local work: volumes, metadata, compression and encryption. */
    DISK,
    /** A limit that an operator has set. */
    RATE_LIMIT,
    /** The transfer yields to client requests. */
    CLIENTS,
    /** Other threads of the transfer, whose waits count instead. */
    QUEUE
}
