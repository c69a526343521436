package io.spillway.cluster.directory.namespace;

import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.sqlite.Database;

/** The IAM documents of accounts, as rows of the table {@code setting}; see docs/internals/formats/identities.md. */
public final class IdentityRows {
    /** The prefix of an account's revision row, followed by the account's name. */
    public static final String REVISION_PREFIX = "iam/revision/";

    /** This expected revision means that the account has no documents, and is created if missing. */
    public static final String NEW_ACCOUNT = "new";

    private IdentityRows() {}

    public static String documentPrefix(AccountName account) {
        return "iam/document/" + account + "/";
    }

    static Outcome change(Database file, NamespaceCommand.ChangeIdentities change) {
        AccountName account = change.account();
        boolean creates = change.expected().equals(NEW_ACCOUNT);
        if (creates) {
            file.update("INSERT OR IGNORE INTO account VALUES (?)", account.value());
        }
        if (file.queryFirst("SELECT 1 FROM account WHERE name=?", _ -> true, account.value()).isEmpty()) {
            return new Outcome.Refused(new Refusal.NoSuchAccount());
        }
        if (!RegistryRows.findSetting(file, REVISION_PREFIX + account).orElse("").equals(creates
                ? ""
                : change.expected())) {
            return new Outcome.Refused(new Refusal.ConditionFailed());
        }
        new TreeMap<>(change.documents()).forEach((id, sealed) -> RegistryCommands.putSetting(file,
                documentPrefix(account) + id,
                Optional.of(sealed).filter(text -> !text.isEmpty())));
        return RegistryCommands.putSetting(file, REVISION_PREFIX + account, Optional.of(change.revision()));
    }

    static void remove(Database file, AccountName account) {
        file.update("DELETE FROM setting WHERE name=? OR name GLOB ?", REVISION_PREFIX + account,
                documentPrefix(account) + "*");
    }
}
