/**
 * The S3 requests of a mount, including those of docs/internals/formats/file-extensions.md. The AWS SDK lacks the
 * extensions, and its CPU time per request would bound the rate of small files.
 */
@NullMarked
package io.spillway.mount.s3;

import org.jspecify.annotations.NullMarked;
