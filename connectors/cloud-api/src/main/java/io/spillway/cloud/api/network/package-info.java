/**
 * How a connector reaches its service: the proxy, and the certificate authorities that it trusts. No HTTP client lives
 * here.
 */
@NullMarked
package io.spillway.cloud.api.network;

import org.jspecify.annotations.NullMarked;
