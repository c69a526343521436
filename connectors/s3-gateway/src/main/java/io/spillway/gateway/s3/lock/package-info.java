/** The object lock operations and their request syntax. The store enforces the locks. */
@NullMarked
package io.spillway.gateway.s3.lock;

import org.jspecify.annotations.NullMarked;
