package io.spillway.system.transfer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.command.CommandProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Shares on the kernel's NFS server, mounted by the kernel's client. The judges are the server's own disk, and ordinary
 * users on a second client. The property {@code spillway.nfs.suites} names the Debian suites whose kernels run.
 */
@Tag("nfs")
@ParameterizedClass
@MethodSource("io.spillway.system.transfer.NfsGuest#suites")
class NfsShareIT {
    /** The service has no privileges, so it can set owners only if the server takes it for root. */
    private static final String AS_ROOT = "all_squash,anonuid=0,anongid=0";
    private static final String NO_CAPABILITIES = "-all";
    private static final String FREE = "--grace 1d --idle 0s --accept access-times --yes --wait";
    private static final String NOTE = "ARCHIVED-BY-SPILLWAY.txt";
    private static final List<String> COLD = List.of("film é 日本.mov", "home/diary", "team/cafe\u0301", "team/contract",
            "team/photo", "team/salaries");

    private static NfsGuest guest;

    @Parameter
    String suite;
    /** The name of this test's bucket, and of its folder in /srv on the server, in /mnt, and in the users' /net. */
    private String name;

    @BeforeParameterizedClassInvocation
    static void start(String suite, @TempDir Path exchange) throws Exception {
        guest = new NfsGuest(suite, exchange);
        guest.startAppliance(NO_CAPABILITIES);
        guest.sh("ip address add 127.0.0.2/32 dev lo");
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        if (guest != null) {
            guest.close();
        }
    }

    /** Fills a share as its users would, and mounts it. Only the file {@code warm} is not cold. */
    private void createMessyShare(String purpose, String version, String squash) throws IOException {
        name = (purpose + "-" + version).replaceAll("[._]", "-");
        guest.sh("mkdir -p /srv/%1$s /mnt/%1$s /net/%1$s".formatted(name));
        onServer("""
                mkdir home team
                seq 200000 >'film é 日本.mov'
                for file in home/diary team/{contract,photo,salaries,first} $'team/cafe\\u0301'; do
                    { echo "$file"; seq 500; } >"$file"
                done
                ln team/first team/second; ln -s team/photo shortcut; ln -s nowhere dangling; echo new >warm
                chown -hR alice:61001 .; chown carol:61003 team/salaries; chown bob team/photo
                chmod 775 .; chmod 700 home; chmod 2775 team; chmod 440 team/contract; chmod 600 team/salaries
                setfacl -m u:bob:r team/salaries; setfacl -d -m u:carol:rw team
                setfattr -n user.camera -v Leica team/photo
                find . -type f ! -name warm -exec touch -d '2015-03-04 05:06:07.123456789' {} +
                touch -a -d 2016-01-01 team/photo
                """);
        export(squash);
        guest.sh("""
                echo '127.0.0.1:/srv/%1$s /mnt/%1$s nfs vers=%2$s,hard,nosuid,nodev,_netdev 0 0' >>/etc/fstab
                mount /mnt/%1$s
                mount -o vers=3,noac,lookupcache=none 127.0.0.2:/srv/%1$s /net/%1$s
                """.formatted(name, version));
    }

    /** The first address is the appliance's, and the second is that of the users' client. */
    private void export(String squash) throws IOException {
        guest.sh("""
                cat >/etc/exports.d/%1$s.exports <<END
                /srv/%1$s 127.0.0.1(rw,sync,no_subtree_check,%2$s) 127.0.0.2(rw,sync,no_subtree_check)
                END
                exportfs -r
                """.formatted(name, squash));
    }

    private void remount() throws IOException {
        guest.sh("umount /mnt/%1$s; mount /mnt/%1$s".formatted(name));
    }

    private String onServer(String script) throws IOException {
        return guest.sh("cd /srv/" + name + "\n" + script);
    }

    /** Describes the cold files as the server stores them, and leaves their access times alone. */
    private String describeColdFiles() throws IOException {
        return onServer("""
                for file in '%s'; do
                    stat -c '%%n %%u:%%g %%a %%y' "$file"
                    dd if="$file" iflag=noatime status=none | md5sum
                    getfacl -cn "$file"
                    getfattr -d "$file"
                done""".formatted(String.join("' '", COLD)));
    }

    private List<String> listFiles() throws IOException {
        return onServer("find . ! -type d -printf '%P\\n'").lines().toList();
    }

    private boolean mayRead(String user, String file) throws IOException {
        CommandProcess read = guest.run("as %s cat '/net/%s/%s'".formatted(user, name, file));
        assertThat(read.err()).matches("(?s)|.*Permission denied\n");
        return read.code() == 0;
    }

    private String command(String verb, String options) {
        return (verb.equals("put-back")
                ? "spillway bucket put-back %1$s /mnt/%1$s %3$s"
                : "spillway bucket %2$s /mnt/%1$s %1$s %3$s").formatted(name, verb, options);
    }

    private static JsonNode ask(String command) throws IOException {
        return new ObjectMapper().readTree(guest.sh(command + " --json"));
    }

    private JsonNode offload() throws IOException {
        return ask(command("offload", "--yes --wait"));
    }

    private static List<String> outcomes(JsonNode job) {
        List<String> all = new ArrayList<>();
        job.get("outcomes").forEach(outcome -> outcome.path("examples")
                .forEach(file -> all.add(outcome.get("outcome").asText() + " " + file.get("name").asText())));
        return all;
    }

    private static void endGrace(JsonNode job) throws IOException {
        guest.sh("date -s '+25 hours'; spillway job wait --timeout 2m " + job.get("id").asText());
    }

    @Test
    void freedFilesComeBackAsTheyWereOverNfs42() throws Exception {
        freeAndPutBack("4.2");
    }

    /** The NFSv3 client itself lets only a file's owner set a POSIX ACL, whatever the server would allow. */
    @Test
    void freedFilesComeBackOverNfs3IfTheServiceHasCapFowner() throws Exception {
        createMessyShare("unprivileged", "3", AS_ROOT);
        offload();
        assertThat(refuseFreeing()).contains("could not restore ACLs", "CAP_FOWNER", "vers=4.2",
                "--accept hidden-attributes");

        guest.restartNode("+fowner");
        try {
            freeAndPutBack("3");
        } finally {
            guest.restartNode(NO_CAPABILITIES);
        }
    }

    private void freeAndPutBack(String version) throws IOException {
        createMessyShare("freed", version, AS_ROOT);
        String before = describeColdFiles();
        assertThat(before).contains("user:61002:r--", "Leica", "2015-03-04 05:06:07.123456789");
        List<String> all = listFiles();

        assertThat(ask("spillway policy survey /mnt/" + name).get("files").asInt()).isEqualTo(9);
        offload();
        assertThat(describeColdFiles()).isEqualTo(before);
        JsonNode job = ask(command("free-source", FREE + (version.equals("3") ? " --accept hidden-attributes" : "")));

        assertThat(outcomes(job)).contains("hard_link team/first", "hard_link team/second");
        String hidden = ".spillway-quarantine/" + job.get("id").asText() + "/home/diary";
        assertThat(listFiles()).contains(hidden).doesNotContainAnyElementsOf(COLD);
        assertThat(mayRead("bob", hidden)).isFalse();
        assertThat(mayRead("root", hidden)).isFalse();

        remount();
        endGrace(job);

        assertThat(listFiles()).containsExactlyInAnyOrder("warm", "shortcut", "dangling", "team/first", "team/second",
                NOTE, "home/" + NOTE, "team/" + NOTE);
        assertThat(mayRead("alice", "home/" + NOTE)).isTrue();
        assertThat(mayRead("bob", "home/" + NOTE)).isFalse();
        assertThat(mayRead("bob", "team/" + NOTE)).isTrue();
        onServer("rm -r home");

        ask(command("put-back", "--yes --wait"));

        // NFSv3 has no extended attributes, so the appliance never saw them.
        assertThat(describeColdFiles())
                .isEqualTo(version.equals("3") ? before.replaceAll("# file: .*\nuser.camera.*\n\n", "") : before);
        assertThat(listFiles()).containsExactlyInAnyOrderElementsOf(all);
        assertThat(onServer("stat -c '%U %a' home team; stat -c %h team/first; readlink shortcut").lines())
                .containsExactly("alice 700", "alice 2775", "2", "team/photo");
        assertThat(mayRead("alice", "home/diary")).isTrue();
        assertThat(mayRead("bob", "home/diary")).isFalse();
        assertThat(mayRead("bob", "team/salaries")).isTrue();
        assertThat(mayRead("alice", "team/salaries")).isFalse();
        assertThat(mayRead("carol", "team/contract")).isFalse();
    }

    /** Neither option concerns the service, which is not root. */
    @ParameterizedTest
    @ValueSource(strings = {"root_squash", "no_root_squash"})
    void thePlanRefusesAShareOnWhichTheServiceCannotSetOwners(String squash) throws Exception {
        createMessyShare(squash, squash.equals("root_squash") ? "4.2" : "3", squash);
        onServer("setfacl -RP -m u:spillway:rwX *");
        offload();
        List<String> all = listFiles();

        assertThat(refuseFreeing()).contains("cannot keep a private quarantine", "Permission denied");
        onServer("setfacl -m u:spillway:rwx .");
        remount();
        assertThat(refuseFreeing()).contains("could not restore owners", "--accept unrestorable-attributes");

        assertThat(listFiles()).isEqualTo(all);
        assertThat(onServer("ls -A")).doesNotContain(".spillway");
    }

    private String refuseFreeing() throws IOException {
        CommandProcess refused = guest.run(command("free-source", FREE + " --timeout 1m"));
        String text = (refused.out() + refused.err()).replaceAll("\\s+", " ");
        assertThat(refused.code()).as(text).isOne();
        return text;
    }

    @Test
    void theOffloadsPlanNamesUnreadableFolders() throws Exception {
        createMessyShare("unreadable", "4.2", "root_squash");

        CommandProcess plan = guest.run(command("offload", "--plan"));

        assertThat(plan.out() + plan.err()).contains("Problem: unreadable", "home (Permission denied)");
    }

    /** Inode numbers survive a remount of NFS, so a copy of the share stands in for a server that invents them. */
    @Test
    void aJobContinuesOnAShareWhoseInodeNumbersHaveChanged() throws Exception {
        createMessyShare("renumbered", "4.2", AS_ROOT);
        offload();
        JsonNode job = ask(command("free-source", FREE));

        guest.sh("""
                umount /mnt/%1$s /net/%1$s
                mv /srv/%1$s /srv/%1$s.old; cp -a /srv/%1$s.old /srv/%1$s; exportfs -f
                mount /mnt/%1$s""".formatted(name));
        endGrace(job);

        assertThat(listFiles()).noneMatch(file -> file.endsWith("diary"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"3", "4.2"})
    void aChangedFileIsOffloadedAgainAlthoughTheOffloadHasReadIt(String version) throws Exception {
        createMessyShare("changed", version, AS_ROOT);
        offload();
        onServer("setfacl -m u:carol:r team/contract");
        remount();

        JsonNode again = offload();

        assertThat(Operator.objects(again, "/progress/copied")).as(again.get("selection").toString()).isOne();
        ask(command("free-source", FREE + " --accept unrestorable-attributes,hidden-attributes"));
        assertThat(listFiles()).doesNotContain("team/contract");
    }

    @Test
    void aSecondPutBackRepairsWhatTheFirstCouldNotSet() throws Exception {
        createMessyShare("repaired", "4.2", AS_ROOT);
        String before = describeColdFiles();
        offload();
        endGrace(ask(command("free-source", FREE)));
        export("root_squash");
        onServer("find . -type d -exec setfacl -m u:spillway:rwx {} +");
        remount();

        CommandProcess first = guest.run(command("put-back", "--yes --wait --accept owner-not-set,acl"));
        assertThat(onServer("find . -name diary -printf %u")).as(first.out() + first.err()).isEqualTo("spillway");
        export(AS_ROOT);
        CommandProcess second = guest.run(command("put-back", "--yes --wait"));

        assertThat(describeColdFiles()).as(second.out() + second.err()).isEqualTo(before);
        assertThat(second.code()).isZero();
        assertThat(mayRead("alice", "home/diary")).isTrue();
    }
}
