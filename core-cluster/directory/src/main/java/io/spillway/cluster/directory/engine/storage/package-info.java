/**
 * A replica's place on the metadata disk: its folder, its open files, the staging of files that replace them, and the
 * rationing of free space. It knows only the settings, and neither applies log entries nor calls other nodes.
 */
@NullMarked
package io.spillway.cluster.directory.engine.storage;

import org.jspecify.annotations.NullMarked;
