package io.spillway.cli.access;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminKeyAnswer;
import io.spillway.admin.call.AccessCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.text.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "admin", description = {
        "Creates, lists and deletes admin keys.",
        "They are for people and programs that should not use the appliance's own token. The audit log names the key of"
                + " each change.",
        "Roles:",
        "  viewer    read-only access",
        "  author    also writes and runs policies, and recalls objects",
        "  operator  full access"},
        footer = {"%nExamples:",
                "  spillway key admin create alice --role operator", "  spillway key admin list",
                "  spillway key admin delete alice"})
public final class AdminKeyCommand extends ConsoleCommand {
    @Command(name = "create", description = {"Creates an admin key. Its token is printed only once.",
            "Commands take it from the variable SPILLWAY_ADMIN_TOKEN."},
            footer = {"%nExample:",
                    "  spillway key admin create alice --role operator"})
    int create(
            @Parameters(paramLabel = "NAME", description = "The key's name: 1 to 64 of a-z 0-9 . _ @ -") String name,
            @Option(names = "--role", required = true, paramLabel = "ROLE",
                    description = "viewer, author or operator") String role,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, AccessCalls.createAdminKey(name, role), key -> key.token() + "\n");
    }

    @Command(name = "list", description = "Lists the admin keys, without their tokens.", footer = {
            "%nExample:",
            "  spillway key admin list"})
    int list(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, AccessCalls.adminKeys(), AdminKeyCommand::formatKeys);
    }

    @Command(name = "delete", description = "Deletes an admin key and revokes its token.", footer = {
            "%nExample:", "  spillway key admin delete alice"})
    int delete(@Parameters(paramLabel = "NAME", description = "As key admin list shows it.") String name,
            @Mixin ApplianceOptions appliance) throws Exception {
        try (AdminClient client = appliance.connect()) {
            client.execute(AccessCalls.deleteAdminKey(name));
        }
        out().println("deleted " + name);
        out().flush();
        return ExitCode.DONE;
    }

    private static String formatKeys(AdminKeyAnswer[] keys) {
        if (keys.length == 0) {
            return "no admin keys yet; create one with: spillway key admin create\n";
        }
        TextTable table = new TextTable("NAME", "ROLE", "CREATED");
        for (AdminKeyAnswer key : keys) {
            table.add(key.name(), key.role(), key.created());
        }
        return table.toString();
    }
}
