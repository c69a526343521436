/** Reed-Solomon arithmetic on buffers. This package knows nothing of fragments, checksums or placement. */
@NullMarked
package io.spillway.erasure;

import org.jspecify.annotations.NullMarked;
