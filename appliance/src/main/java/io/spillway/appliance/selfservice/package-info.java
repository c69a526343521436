/**
 * Lets the users of a share put freed files back themselves, through the links in its notes. It serves no content, and maps
 * no identities: a file returns with its permissions, and the file server decides who reads it.
 */
@NullMarked
package io.spillway.appliance.selfservice;

import org.jspecify.annotations.NullMarked;
