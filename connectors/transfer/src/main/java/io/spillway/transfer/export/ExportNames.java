package io.spillway.transfer.export;

import java.util.Optional;

import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.transfer.bucket.Bucket;
import io.spillway.transfer.folder.ForeignEntry;

/** Decides what an object becomes in a folder, which can depend on the objects beside it. */
record ExportNames(Bucket bucket, Destination destination) {
    /** Other tools' folders and links get their own names, unless another object has that name. */
    ExportedFile fileOf(String name, ObjectStat object) throws ObjectStoreException {
        Optional<ForeignEntry> foreign = ExportedFile.foreign(name, object);
        String plain = foreign.map(ForeignEntry::name).orElse(name);
        Optional<ObjectStat> rival = plain.equals(name) ? Optional.empty() : bucket.find(plain);
        if (foreign.filter(entry -> !entry.isFolder()).isPresent()) {
            return destination.resolve(rival.isPresent() || bucket.hasFolder(plain) ? name : plain, object);
        }
        if (!isFolder(name, object) || (rival.isPresent() && !isFolder(plain, rival.get()))) {
            return destination.resolve(name, object);
        }
        // All markers of one folder must agree on its attributes.
        return destination.resolve(plain + "/", bucket.find(plain + "/").or(() -> rival).orElse(object));
    }

    /** As in the mount, any empty object yields to a folder of its name. */
    private boolean isFolder(String relative, ObjectStat object) throws ObjectStoreException {
        return object.size() == 0 && !relative.endsWith("/")
                && (ExportedFile.foreign(relative, object).isPresent() || bucket.hasFolder(relative));
    }
}
