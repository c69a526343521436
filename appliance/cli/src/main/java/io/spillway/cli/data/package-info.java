/** Commands for buckets, objects, functions and webhooks. */
@NullMarked
package io.spillway.cli.data;

import org.jspecify.annotations.NullMarked;
