/** Multipart uploads: create, upload a part, list, complete and abort. */
@NullMarked
package io.spillway.gateway.s3.multipart;

import org.jspecify.annotations.NullMarked;
