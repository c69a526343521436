/** The ports through which imports write objects: to the volumes, or straight into packs. */
@NullMarked
package io.spillway.cluster.api.imports;

import org.jspecify.annotations.NullMarked;
