package io.spillway.share.free;

import io.spillway.cluster.api.transition.CopyProof;

/** A file whose object a restore would bring back. The quarantine deletes no other. */
record ProvenFile(CheckedFile file, CopyProof proof) {}
