/**
 * Verifies Signature Version 4 (in the Authorization header, a presigned URL or a streamed body) and Version 2
 * presigned URLs. Verification precedes routing, so operations see only a {@code VerifiedRequest}.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-authenticating-requests.html">Signature V4</a>
 */
@NullMarked
package io.spillway.gateway.s3.auth;

import org.jspecify.annotations.NullMarked;
