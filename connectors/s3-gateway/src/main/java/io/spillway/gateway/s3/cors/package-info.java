/** Cross-origin resource sharing. CORS rules tell browsers what a page may read; they grant no permission. */
@NullMarked
package io.spillway.gateway.s3.cors;

import org.jspecify.annotations.NullMarked;
