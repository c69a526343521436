/** The actions of the IAM and STS APIs, starting at {@link io.spillway.identity.action.IamService}. */
@NullMarked
package io.spillway.identity.action;

import org.jspecify.annotations.NullMarked;
