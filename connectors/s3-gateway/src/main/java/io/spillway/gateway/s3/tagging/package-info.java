/** The tagging operations of objects and buckets, and tag validation. */
@NullMarked
package io.spillway.gateway.s3.tagging;

import org.jspecify.annotations.NullMarked;
