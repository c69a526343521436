package io.spillway.system.server;

import java.io.IOException;

import org.junit.jupiter.api.Assumptions;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Installs a server's packages for a test, which needs root unless they are there. */
public final class DebianPackages {
    private DebianPackages() {}

    /**
     * Skips the test if the installation fails. The packages would start a server on a well-known port, so a machine
     * that lacks {@code daemon} gets no service from them.
     */
    public static synchronized void install(String daemon, String packages, String services)
            throws IOException, InterruptedException {
        Process install = new ProcessBuilder("timeout", "300", "bash", "-c", """
                daemon=$1 packages=$2 services=$3
                dpkg -s $packages >/dev/null 2>&1 && exit
                if [ ! -e /usr/sbin/policy-rc.d ]; then
                  trap 'rm /usr/sbin/policy-rc.d' EXIT
                  printf '#!/bin/sh\\nexit 101\\n' > /usr/sbin/policy-rc.d && chmod +x /usr/sbin/policy-rc.d
                fi
                [ -x "$daemon" ] && services=
                export DEBIAN_FRONTEND=noninteractive
                apt="apt-get -qq -y --no-install-recommends -o DPkg::Lock::Timeout=120"
                $apt install $packages || { $apt update; $apt install $packages; } || exit
                for service in $services; do systemctl disable $service || true; done
                """, "install", daemon, packages, services).redirectErrorStream(true).start();
        String output = new String(install.getInputStream().readAllBytes(), UTF_8);
        Assumptions.assumeTrue(install.waitFor() == 0, () -> new NotInstalled(packages, output).skipReason());
    }
}
