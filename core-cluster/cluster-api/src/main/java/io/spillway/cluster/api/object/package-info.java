/**
 * The API of the object store. {@code ObjectStore} is the port through which front ends such as S3 and Swift reach
 * containers, objects, listings and multipart uploads. {@code RequestContext} identifies the caller, whom every call
 * authorises, and {@code ObjectStoreException} lists the expected failures. This package must not expose how objects
 * are chunked, placed or recorded.
 */
@NullMarked
package io.spillway.cluster.api.object;

import org.jspecify.annotations.NullMarked;
