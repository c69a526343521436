package io.spillway.cluster.directory.container;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.FileFormat;

/** Gives a closed file the schema of an old level. The system tests open the files of the real releases. */
public final class OldSchema {
    private static final Pattern CREATE = Pattern.compile("CREATE (?:UNIQUE )?(TABLE|INDEX|TRIGGER) (\\w+)");
    private static final Pattern ADD_COLUMN = Pattern.compile("ALTER TABLE (\\w+) ADD (\\w+)");

    private OldSchema() {}

    public static void downgrade(Path path, FileFormat format, FormatLevel level) {
        try (Database file = Database.open(path, format)) {
            file.queryAll("SELECT name FROM sqlite_schema WHERE type='trigger' AND name GLOB 'journal_*'",
                    row -> row.text(1)).forEach(trigger -> file.execute("DROP TRIGGER " + trigger));
            int version = file.version();
            for (; version > format.base(); version--) {
                FileFormat.Migration migration = format.migrations().get(version - format.base() - 1);
                if (level.isAtLeast(migration.level())) {
                    break;
                }
                String statements = String.join(";", migration.statements());
                for (Matcher made = CREATE.matcher(statements); made.find();) {
                    file.execute("DROP " + made.group(1) + " IF EXISTS " + made.group(2));
                }
                for (Matcher added = ADD_COLUMN.matcher(statements); added.find();) {
                    file.execute("ALTER TABLE " + added.group(1) + " DROP " + added.group(2));
                }
            }
            // Level 24 drops an index of the namespace.
            if (version == format.base()) {
                format.schema().stream().filter(sql -> sql.startsWith("CREATE INDEX usage_account"))
                        .forEach(file::execute);
            }
            file.execute("PRAGMA user_version=" + version);
        }
    }
}
