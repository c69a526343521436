/**
 * File shares, which are surveyed, offloaded, freed and put back. Each step has a package, and reaches its share
 * through {@link io.spillway.share.server.Share}. Offloads and put-backs run as transfer jobs.
 */
@NullMarked
package io.spillway.share;

import org.jspecify.annotations.NullMarked;
