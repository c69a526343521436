/** Static website hosting. A website serves only what an anonymous GetObject may read. */
@NullMarked
package io.spillway.gateway.s3.website;

import org.jspecify.annotations.NullMarked;
