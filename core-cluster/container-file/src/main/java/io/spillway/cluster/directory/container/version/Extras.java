package io.spillway.cluster.directory.container.version;

import java.util.List;

import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;

/** The parts of a version that are stored in the attributes table. */
public record Extras(ObjectAttributes attributes, List<Checksum> checksums, List<Long> partSizes) {
    static final Extras NONE = new Extras(ObjectAttributes.NONE, List.of(), List.of());
}
