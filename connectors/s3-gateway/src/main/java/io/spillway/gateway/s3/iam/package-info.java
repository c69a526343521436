/**
 * AWS's Query protocol, in which clients call IAM and STS on the S3 port. The actions themselves are behind a port.
 */
@NullMarked
package io.spillway.gateway.s3.iam;

import org.jspecify.annotations.NullMarked;
