package io.spillway.cluster.directory.container.site;

import io.spillway.cluster.api.change.ChangeLog.Slot;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;

/** Names a slot: a key, with a public version ID or the null version. */
record SlotKey(ObjectKey key, VersionId slot) {
    static SlotKey of(Slot changed) {
        return new SlotKey(changed.key(), changed.publicId().orElse(VersionId.NULL));
    }
}
