package io.spillway.system.transfer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Shares on Samba with Windows ACLs, mounted by the kernel's client. The judges are the server's own disk and smbclient.
 * Only earlier releases free through such a mount, so the tests free the server's folder at the mount's path instead.
 */
@Tag("nfs")
@ParameterizedClass
@MethodSource("io.spillway.system.transfer.NfsGuest#suites")
class SmbMountIT {
    /** The service needs these only to free the server's own folder. */
    private static final String CAPABILITIES = "-all,+chown,+dac_override,+fowner,+lease";
    private static final String FREE = " --idle 0s --accept access-times,hidden-attributes --yes --wait";
    private static final String NOTE = "ARCHIVED-BY-SPILLWAY.txt";

    private static NfsGuest guest;

    @Parameter
    String suite;
    /** The name of this test's bucket, and of its folder in the share and in /mnt. */
    private String name;

    @BeforeParameterizedClassInvocation
    static void start(String suite, @TempDir Path exchange) throws Exception {
        guest = new NfsGuest(suite, exchange);
        guest.startAppliance(CAPABILITIES);
        guest.sh("""
                printf '#!/bin/sh\\nexec /usr/sbin/modprobe -d /run/kernel "$@"\\n' >/run/modprobe
                chmod +x /run/modprobe; echo /run/modprobe >/proc/sys/kernel/modprobe
                mkdir -p /srv/files /run/samba
                cat >/etc/samba/smb.conf <<END
                [global]
                server role = standalone
                load printers = no
                [files]
                path = /srv/files
                read only = no
                admin users = spillway
                vfs objects = acl_xattr streams_xattr
                END
                for user in spillway alice bob; do
                    printf 'sesame\\nsesame\\n' | smbpasswd -s -a $user
                    printf 'username=%s\\npassword=sesame\\n' $user >/tmp/$user
                done
                chown spillway /tmp/spillway; chmod 600 /tmp/spillway
                smbd
                timeout 2m sh -c 'until smbclient //127.0.0.1/files -A /tmp/bob -c ls; do sleep 1; done'
                """);
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        if (guest != null) {
            guest.close();
        }
    }

    /** Runs a script in the server's folder. In it, {@code client USER COMMANDS} runs smbclient in the same folder. */
    private String sh(String script) throws IOException {
        return guest.sh("""
                name=%s; mkdir -p /srv/files/$name /mnt/$name; cd /srv/files/$name
                client() { smbclient //127.0.0.1/files -A /tmp/$1 -D $name -c "$2" 2>&1 || true; }
                """.formatted(name) + script);
    }

    private JsonNode ask(String arguments) throws IOException {
        return new ObjectMapper().readTree(sh("spillway " + arguments + " --json"));
    }

    private void createShare(String purpose) throws IOException {
        name = purpose;
        sh("""
                mkdir home team; echo new >warm
                for file in home/diary team/photo; do echo "the $file" >$file; touch -d 2015-03-04 $file; done
                chown -R alice:61001 .; chmod 700 home; chmod 600 home/diary
                """);
    }

    private JsonNode freeOnServer(String grace) throws IOException {
        sh("mount --bind . /mnt/$name; spillway bucket offload /mnt/$name $name --every 7d --yes --wait");
        return ask("bucket free-source /mnt/$name $name --grace " + grace + FREE);
    }

    private void mount() throws IOException {
        sh("mount -t cifs //127.0.0.1/files/$name /mnt/$name"
                + " -o credentials=/tmp/spillway,uid=spillway,dir_mode=0700,iocharset=utf8");
    }

    private List<String> listFiles() throws IOException {
        return sh("find . -type f -printf '%P\\n'").lines().toList();
    }

    @Test
    void theRefusalsCommandsHandTheShareOverToItsAddress() throws Exception {
        createShare("taken");
        String address = "smb://127.0.0.1/files/taken";
        freeOnServer("0s");
        mount();
        sh("echo signed >contract; chown alice contract; touch -d 2015-03-04 contract");

        CommandProcess refused = guest.run("spillway bucket free-source /mnt/taken taken" + FREE);
        String text = (refused.out() + refused.err()).replaceAll("\\s+", " ");
        Matcher advice = Pattern.compile("with: (spillway .*) FILE, and then run: (spillway .*? smb:\\S+ taken)")
                .matcher(text);
        assertThat(refused.code()).as(text).isOne();
        assertThat(advice.find()).as(text).isTrue();
        sh(advice.group(1) + " /tmp/spillway --yes --wait");

        assertThat(sh("spillway bucket source list")).containsPattern(address + " +taken +7 days")
                .doesNotContain("/mnt/taken");
        sh(advice.group(2) + " --grace 0s" + FREE);
        assertThat(listFiles()).containsExactlyInAnyOrder("warm", NOTE, "home/" + NOTE, "team/" + NOTE);
        assertThat(sh("spillway bucket ledger list $name --json")).contains(address, "diary", "photo", "contract")
                .doesNotContain("/mnt/taken");

        sh("spillway bucket put-back $name " + address + " contract --yes --wait");
        // The server's own folder showed no security descriptors, so this file returns as a private one.
        sh("spillway bucket put-back $name " + address + " home --accept acl,owner-not-set --yes --wait");
        // For the same reason, the mount shows another mode than the copy has.
        String putBack = "spillway bucket put-back taken /mnt/taken team --yes --wait";
        assertThat(guest.run(putBack).out()).contains("team/photo (mode");
        // Linux 6.1 briefly shows the new file with another status, so only a second put-back removes the note.
        sh("umount /mnt/$name");
        mount();
        assertThat(guest.run(putBack).out()).contains("team/photo (mode");

        assertThat(listFiles()).containsExactlyInAnyOrder("warm", "contract", "home/diary", "team/photo");
        assertThat(sh("cat contract home/diary team/photo")).isEqualTo("signed\nthe home/diary\nthe team/photo\n");
        assertThat(sh("client bob 'get home/diary -'")).contains("NT_STATUS_ACCESS_DENIED");
        assertThat(sh("spillway bucket ledger list $name --json")).contains("diary", "photo")
                .doesNotContain("contract");
    }

    @Test
    void anOpenJobReturnsItsFilesButNotOneThatAUserHasPutIntoTheQuarantine() throws Exception {
        createShare("open");
        String job = freeOnServer("1d").get("id").asText();
        String planted = ".spillway-quarantine/" + job + "/home/planted";
        assertThat(listFiles()).doesNotContain("home/diary");
        sh("echo mine >%1$s; chown bob %1$s".formatted(planted));

        mount();
        guest.restartNode(CAPABILITIES);

        CommandProcess end = guest.run("spillway job wait --timeout 2m " + job);
        assertThat(listFiles()).as(end.out() + end.err()).containsExactlyInAnyOrder("warm", "home/diary", "team/photo",
                planted);
        assertThat(end.out() + end.err()).contains("1 file could not return");
        assertThat(end.code()).isOne();
        assertThat(sh("client alice 'get home/diary -'")).contains("the home/diary");
    }

    private String describe() throws IOException {
        return sh("""
                for file in home/diary team/photo; do
                    stat -c '%n %U %y' $file
                    smbcacls //127.0.0.1/files $name/$file -A /tmp/spillway --numeric
                    client spillway "allinfo $file" | grep ^attributes
                done""");
    }

    @Test
    void filesKeepOwnerAclTimeAndVisibilityThroughTheMount() throws Exception {
        createShare("kept");
        sh("""
                alice=$(pdbedit -v alice | sed -n 's/^User SID: *//p')
                for file in home/diary team/photo; do
                    # The server keeps the flag AI only if AR comes with it.
                    smbcacls //127.0.0.1/files $name/$file -A /tmp/spillway --sddl \\
                        -S "O:${alice}G:S-1-22-2-61001D:ARAI(A;;0x1f01ff;;;$alice)(A;ID;0x1200a9;;;S-1-22-1-61003)"
                done
                client spillway 'setmode home/diary +a; setmode team/photo +ar'
                touch -d '2015-03-04 05:06:07.1234567' home/diary team/photo
                """);
        String before = describe();
        assertThat(before).contains("diary alice 2015", "CONTROL:0x8404", "attributes: RA");
        mount();
        sh("spillway bucket offload /mnt/$name $name --yes --wait; rm home/diary team/photo");
        sh("umount /mnt/$name");
        mount();

        String report = sh("spillway bucket put-back $name /mnt/$name --all --yes --wait");

        assertThat(describe()).as(report).isEqualTo(before);
        assertThat(listFiles()).containsExactlyInAnyOrder("warm", "home/diary", "team/photo");
        assertThat(sh("client alice 'get team/photo -'")).contains("the team/photo");
        assertThat(sh("client bob 'get team/photo -'")).contains("NT_STATUS_ACCESS_DENIED");
    }
}
