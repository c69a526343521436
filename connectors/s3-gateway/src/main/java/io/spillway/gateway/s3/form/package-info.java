/** Uploads by HTML form (POST Object). A verified form becomes the PutObject request that its fields describe. */
@NullMarked
package io.spillway.gateway.s3.form;

import org.jspecify.annotations.NullMarked;
