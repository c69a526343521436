/**
 * Restores remote objects from archive classes such as S3's GLACIER, once per remote object however many objects share
 * it, and tracks how long they stay readable. This package does not read the bytes.
 */
@NullMarked
package io.spillway.tier.archive;

import org.jspecify.annotations.NullMarked;
