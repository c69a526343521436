package io.spillway.system.thrasher;

/** An account, and the key with which the thrasher acts for it. */
final class Tenant {
    /** The account that may be shredded. All its objects are encrypted, and none is locked. */
    static final String LEAVER = "leaver";

    final String namespace;
    final String account;
    Client client;

    Tenant(String namespace, String account) {
        this.namespace = namespace;
        this.account = account;
    }

    void createKey(Site site) throws Exception {
        client = Client.of(site.json(namespace, "key create --bypass-governance --account", account));
        for (Site.Node node : site.nodes) {
            Unavailable.await("the key of " + account, () -> client.send(node.process.s3(), "GET", "/"),
                    response -> response.status() == 200);
        }
    }

    boolean isLeaver() {
        return account.equals(LEAVER);
    }

    /** A name as command output shows it. */
    String qualified(String name) {
        return namespace.equals(Site.DEFAULT) ? name : namespace + "~" + name;
    }
}
