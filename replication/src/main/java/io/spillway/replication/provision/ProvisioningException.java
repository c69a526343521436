package io.spillway.replication.provision;

/** An instance cannot be provisioned. The message names the cause and the remedy. */
public final class ProvisioningException extends Exception {
    ProvisioningException(String message) {
        super(message);
    }
}
