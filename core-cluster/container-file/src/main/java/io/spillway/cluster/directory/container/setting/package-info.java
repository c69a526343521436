/** The settings of a bucket: tags, lifecycle rules, notifications and other documents. */
@NullMarked
package io.spillway.cluster.directory.container.setting;

import org.jspecify.annotations.NullMarked;
