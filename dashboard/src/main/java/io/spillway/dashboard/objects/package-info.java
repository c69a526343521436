/**
 * The object browser: buckets, their settings, folders and objects. Object content travels only between the browser
 * and the S3 port.
 */
@NullMarked
package io.spillway.dashboard.objects;

import org.jspecify.annotations.NullMarked;
