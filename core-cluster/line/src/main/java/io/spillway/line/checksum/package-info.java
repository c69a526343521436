/** Checksums that the JDK lacks, and that both the object store and the targets use. */
@NullMarked
package io.spillway.line.checksum;

import org.jspecify.annotations.NullMarked;
