package io.spillway.cluster.directory.engine;

import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.KeptTexts;
import io.spillway.cluster.directory.NamespaceCommand.KeepSetting;
import io.spillway.cluster.directory.Outcome;

/** Texts in the settings of the namespace. */
final class DirectoryTexts implements KeptTexts {
    private final DirectoryRouter router;

    DirectoryTexts(DirectoryRouter router) {
        this.router = router;
    }

    @Override
    public Optional<String> find(String name) {
        return router.namespace().setting(name);
    }

    @Override
    public Map<String, String> all(String prefix) {
        return router.namespace().settings(prefix);
    }

    @Override
    public void keep(String name, String text) throws ObjectStoreException {
        Outcome.Applied _ = router.propose(new KeepSetting(name, Optional.of(text))).applied();
    }

    @Override
    public void forget(String name) throws ObjectStoreException {
        Outcome.Applied _ = router.propose(new KeepSetting(name, Optional.empty())).applied();
    }
}
