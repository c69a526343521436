/** Server access logs and inventory reports: their configuration, and their delivery to a bucket. */
@NullMarked
package io.spillway.gateway.s3.report;

import org.jspecify.annotations.NullMarked;
