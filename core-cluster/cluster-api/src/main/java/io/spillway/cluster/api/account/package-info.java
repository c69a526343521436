/** Accounts as other modules see them: their access keys, quotas and usage. */
@NullMarked
package io.spillway.cluster.api.account;

import org.jspecify.annotations.NullMarked;
