/**
 * The settings of a bucket: versioning, Object Lock, tags, lifecycle rules, notifications and other documents. It
 * knows the change log and the history, and reads no version.
 */
@NullMarked
package io.spillway.cluster.directory.container.setting;

import org.jspecify.annotations.NullMarked;
