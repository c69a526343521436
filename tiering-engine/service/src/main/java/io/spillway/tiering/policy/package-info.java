/** Tiering policies and S3 lifecycle configurations: their registry, plans and scheduled runs. */
@NullMarked
package io.spillway.tiering.policy;

import org.jspecify.annotations.NullMarked;
