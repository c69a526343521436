/**
 * The HTTP server: connections, request and response bytes, timeouts and limits. Event loops move bytes and never
 * block; each request runs on its own virtual thread. S3 semantics belong elsewhere.
 */
@NullMarked
package io.spillway.gateway.s3.http;

import org.jspecify.annotations.NullMarked;
