/** The OpenID Connect and LDAP providers that the operator has named. Their libraries stay in this package. */
@NullMarked
package io.spillway.identity.sso;

import org.jspecify.annotations.NullMarked;
