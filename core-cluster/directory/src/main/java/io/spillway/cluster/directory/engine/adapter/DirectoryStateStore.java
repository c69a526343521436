package io.spillway.cluster.directory.engine.adapter;

import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.directory.NamespaceCommand.KeepSetting;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;

/** Stores state rows in the namespace's settings table. */
public final class DirectoryStateStore implements StateStore {
    private final DirectoryRouter router;

    public DirectoryStateStore(DirectoryRouter router) {
        this.router = router;
    }

    @Override
    public Optional<String> find(String name) {
        return router.namespace().setting(name);
    }

    @Override
    public Map<String, String> list(String prefix) {
        return router.namespace().settings(prefix);
    }

    @Override
    public void save(String name, String text) throws ObjectStoreException {
        put(name, Optional.of(text));
    }

    @Override
    public void delete(String name) throws ObjectStoreException {
        put(name, Optional.empty());
    }

    @Override
    public void put(String name, Optional<String> text) throws ObjectStoreException {
        StateKind kind = StateKind.ofRow(name)
                .orElseThrow(() -> new IllegalArgumentException("StateKind does not declare the row " + name));
        var command = new KeepSetting(name, text);
        Outcome outcome = switch (kind.rows().writer()) {
            case LEADER -> router.proposeHere(router.root().term(), command);
            case ANY_NODE -> router.propose(command);
        };
        Outcome.Applied _ = outcome.applied();
    }
}
