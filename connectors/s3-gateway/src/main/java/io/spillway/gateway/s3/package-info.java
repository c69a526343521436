/**
 * The S3 API of the object store. {@code S3Gateway} starts the server, {@code S3Service} verifies, routes and executes
 * each request, and {@code S3Operation} lists the supported operations.
 *
 * <p>The package {@code http} moves bytes, {@code auth} verifies signatures and {@code operation} routes; the others
 * each implement a feature. The module builds on {@code cluster-api} and, for lifecycle rules, {@code policies}.
 */
@NullMarked
package io.spillway.gateway.s3;

import org.jspecify.annotations.NullMarked;
