package io.spillway.share.free;

import io.spillway.cluster.api.object.ObjectStoreException;

/** Supplies what a site adds to its notes, such as a link and the words of its helpdesk. */
public interface NoteAdvice {
    /** Returns whole lines, or nothing, for a folder that is given relative to the root of the share. */
    String linesFor(ShareLedger ledger, String folder) throws ObjectStoreException;
}
