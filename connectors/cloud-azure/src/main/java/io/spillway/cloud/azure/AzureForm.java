package io.spillway.cloud.azure;

import java.util.List;
import java.util.stream.Stream;

import io.spillway.cloud.api.provider.TargetForm;
import io.spillway.cloud.api.provider.TargetForm.Choice;
import io.spillway.cloud.api.provider.TargetForm.Field;
import io.spillway.cloud.api.provider.TargetForm.Input;
import io.spillway.cloud.api.provider.TargetForm.Login;
import io.spillway.cloud.api.provider.TargetOptions;

/** The dashboard's fields, in the words of the Azure portal. */
final class AzureForm {
    private static final List<Field> LOCATION = List.of(
            new Field(TargetOptions.BUCKET, "Container", Input.REQUIRED, "my-archive", "Must already exist."),
            TargetForm.PREFIX,
            TargetForm.endpoint("Leave empty for Azure's public cloud."),
            new Field(TargetOptions.REGION, "Region", Input.OPTIONAL, "unknown",
                    "Selects list prices, such as eastus."),
            new Field(TargetOptions.CLASS, "Access tier", Input.OPTIONAL, "", "Archive takes hours to read.",
                    Stream.of("Hot", "Cool", "Cold", "Archive").map(tier -> new Choice(tier, tier)).toList()));
    private static final Field ACCOUNT = new Field(AzureCredentials.ACCOUNT, "Storage account", Input.OPTIONAL, "",
            "Optional if an endpoint, connection string or SAS URL names it.");
    private static final List<Login> LOGINS = List.of(
            secret("Connection string", AzureCredentials.CONNECTION, "Connection string"),
            secret("Account key", AzureCredentials.KEY, "Key"),
            secret("Shared access signature", AzureCredentials.SAS, "SAS token or URL"),
            new Login("Service principal", List.of(
                    new Field(AzureCredentials.TENANT, "Tenant ID", Input.REQUIRED),
                    new Field(AzureCredentials.CLIENT, "Client ID", Input.REQUIRED),
                    new Field(AzureCredentials.SECRET, "Client secret", Input.SECRET))),
            new Login("Managed identity", List.of(new Field(AzureCredentials.IDENTITY, "Identity", Input.REQUIRED, "",
                    "Enter \"system\", or the client ID of a user-assigned identity."))));

    static final TargetForm FORM = new TargetForm("Azure Blob Storage", LOCATION, List.of(ACCOUNT), LOGINS);

    private AzureForm() {}

    private static Login secret(String title, String name, String label) {
        return new Login(title, List.of(new Field(name, label, Input.SECRET)));
    }
}
