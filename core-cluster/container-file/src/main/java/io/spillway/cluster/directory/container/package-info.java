/**
 * One container's SQLite file: the bounded set of open files, the dispatch of each command to its subject, and the
 * queries of all subjects as one interface. It knows every subpackage except {@code restore}, which alone knows it.
 * The schema is described in docs/internals/formats/container-file.md. Applying is deterministic: no clock, no random
 * source and no configuration is read here, and no other container's file.
 */
@NullMarked
package io.spillway.cluster.directory.container;

import org.jspecify.annotations.NullMarked;
