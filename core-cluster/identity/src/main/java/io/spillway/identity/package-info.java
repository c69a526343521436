/**
 * IAM, STS and single sign-on. This module says who a caller is and which policies it has; the store decides S3
 * requests. It knows no wire format.
 *
 * <p>{@code IamService} dispatches actions, {@code Authenticator} resolves credentials, and {@code EntityStore} holds
 * users, groups, roles and policies.
 */
@NullMarked
package io.spillway.identity;

import org.jspecify.annotations.NullMarked;
