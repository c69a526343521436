/** TLS certificates that reload when their files change. The S3 port and other ports share this code. */
@NullMarked
package io.spillway.gateway.s3.tls;

import org.jspecify.annotations.NullMarked;
